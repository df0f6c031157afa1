# AlertRules.swift fills in the words in capitals, and adds the links.
# A join with the fresh heartbeats leaves out the last values of a protokube that has stopped.
- alert: KopsliteMetricsStale
  # The second half finds a file that has vanished while its node-exporter still answers.
  expr: >-
    time() - kopslite_nodeup_heartbeat_timestamp_seconds > STALE_SECONDS
    or (last_over_time(kopslite_nodeup_heartbeat_timestamp_seconds[1d])
    unless on (cluster, job, instance) kopslite_nodeup_heartbeat_timestamp_seconds) and on (cluster, job, instance) up == 1
  for: 5m
  severity: warning
  summary: The metrics of {{ $labels.machine }} are not being renewed.
- alert: KopsliteMetricsAbsent
  expr: absent(kopslite_machine_info)
  for: 15m
  severity: warning
  summary: Prometheus has no metrics of any machine of kopslite.
- alert: KopsliteNodeupFailed
  expr: max without (code, kind) (kopslite_nodeup_problem{kind="failure"})
  for: 5m
  severity: warning
  summary: nodeup fails on {{ $labels.machine }}.
- alert: KopsliteNodeupWarning
  expr: kopslite_nodeup_problem{kind="warning"}
  for: 1h
  severity: warning
  summary: nodeup reports {{ $labels.code }} on {{ $labels.machine }}.
- alert: KopsliteDrainPending
  expr: kopslite_nodeup_problem{kind="drain"}
  for: 24h
  severity: warning
  summary: A change has waited for a day for a drain of {{ $labels.machine }}.
- alert: KopsliteRebootPending
  expr: kopslite_reboot_required == 1
  for: 24h
  severity: warning
  summary: The machine {{ $labels.machine }} has needed a reboot for a day.
- alert: KopsliteRebootStuck
  expr: max by (cluster) (kopslite_protokube_step_failing{code="reboot-stuck"} and on (cluster, machine) FRESH)
  for: 5m
  severity: critical
  summary: A machine has not come back from its reboot, so no other is rebooted or repaired.
- alert: KopsliteRepairHeld
  expr: max by (cluster, code) (kopslite_protokube_step_failing{code=~"repair-.*"} and on (cluster, machine) FRESH)
  for: 5m
  severity: warning
  summary: Dead workers are not replaced, because of {{ $labels.code }}.
- alert: KopsliteMachineDrifted
  expr: kopslite_nodeup_drifted_tasks > 0
  for: 1h
  severity: warning
  summary: The machine {{ $labels.machine }} differs from its declaration.
- alert: KopsliteCertificateNotRenewed
  expr: kopslite_certificate_renewal_overdue == 1
  for: 15m
  severity: warning
  summary: The certificate {{ $labels.path }} on {{ $labels.machine }} is not being renewed.
- alert: KopsliteProtokubeDown
  expr: kopslite_machine_info{role="control-plane"} unless on (cluster, machine) FRESH
  for: 5m
  severity: critical
  summary: protokube has stopped reporting on {{ $labels.machine }}.
- alert: KopsliteProtokubeFailing
  expr: >-
    max without (code) (kopslite_protokube_step_failing{step!~"backup-.*|discovery|dns-names|gossip",
    code!~"etcd-alarm-.*|etcd-volume-low|etcd-quota-near|reboot-(stuck|held|needs-operator|not-drained)|repair-.*"})
  for: 30m
  severity: warning
  summary: The step {{ $labels.step }} of protokube fails on {{ $labels.machine }}.
- alert: KopsliteEtcdMemberDown
  expr: min by (cluster, etcd_cluster, member) (kopslite_etcd_member_up and on (cluster, machine) FRESH) == 0
  for: 15m
  severity: warning
  summary: The member {{ $labels.member }} of etcd {{ $labels.etcd_cluster }} does not serve.
- alert: KopsliteEtcdNoQuorum
  expr: max by (cluster, etcd_cluster) (kopslite_etcd_has_quorum and on (cluster, machine) FRESH) == 0
  for: 5m
  severity: critical
  summary: etcd {{ $labels.etcd_cluster }} has no quorum.
- alert: KopsliteEtcdAlarm
  expr: kopslite_protokube_step_failing{code=~"etcd-alarm-.*"}
  for: 5m
  severity: critical
  summary: etcd rejects writes, and {{ $labels.machine }} reports {{ $labels.code }}.
- alert: KopsliteEtcdVolumeLow
  expr: kopslite_etcd_volume_free_bytes < kopslite_etcd_volume_required_bytes
  for: 15m
  severity: critical
  summary: The volume of etcd {{ $labels.etcd_cluster }} on {{ $labels.machine }} is nearly full.
- alert: KopsliteEtcdQuotaNear
  expr: kopslite_etcd_database_used_bytes / kopslite_etcd_quota_bytes > QUOTA_SHARE
  for: 15m
  severity: warning
  summary: The database of etcd {{ $labels.etcd_cluster }} on {{ $labels.machine }} is near its quota.
- alert: KopsliteBackupFailing
  expr: max by (cluster, step) (kopslite_protokube_step_failing{step=~"backup-.*", step!="backup-copy"} and on (cluster, machine) FRESH)
  for: 10m
  severity: warning
  summary: Backups of etcd fail in the step {{ $labels.step }}.
- alert: KopsliteBackupCopyLagging
  expr: max by (cluster) (kopslite_protokube_step_failing{step="backup-copy"} and on (cluster, machine) FRESH)
  for: 30m
  severity: warning
  summary: The second store lacks the newest backups of etcd.
- alert: KopsliteBackupOverdue
  # Only the leader reports the backups, and there is none while the store takes no writes.
  expr: >-
    max by (cluster, etcd_cluster) (kopslite_etcd_backup_interval_seconds)
    unless time() - max by (cluster, etcd_cluster) (kopslite_etcd_last_backup_timestamp_seconds)
    <= 2 * max by (cluster, etcd_cluster) (kopslite_etcd_backup_interval_seconds)
  for: 1h
  severity: critical
  summary: etcd {{ $labels.etcd_cluster }} is not being backed up.
- alert: KopsliteBackupUnproven
  expr: >-
    time() - max by (cluster, etcd_cluster) (kopslite_etcd_last_proven_backup_timestamp_seconds) > PROOF_SECONDS
    or max by (cluster, etcd_cluster) (kopslite_etcd_damaged_backups and on (cluster, machine) FRESH) > 0
  for: 1h
  severity: critical
  summary: etcd {{ $labels.etcd_cluster }} has no recent backup that is proven to restore.
- alert: KopsliteGenerationExpiring
  expr: max by (cluster) (kopslite_generation_expiry_timestamp_seconds) - time() < RENEWAL_SECONDS
  for: 15m
  severity: warning
  summary: The cluster's generation expires soon, and no machine can join after that.
- alert: KopsliteCAExpiring
  expr: max by (cluster, keyset) (kopslite_ca_expiry_timestamp_seconds) - time() < NOTICE_SECONDS
  for: 15m
  severity: critical
  summary: The keyset {{ $labels.keyset }} expires soon.
- alert: KopsliteAddonUnavailable
  expr: max by (cluster, origin, addon) (kopslite_addon_available and on (cluster, machine) FRESH) == 0
  for: 20m
  severity: warning
  summary: The add-on {{ $labels.addon }} cannot be applied, or has a workload without a ready pod.
- alert: KopsliteDiscoveryFailing
  expr: kopslite_discovery_carrier_up == 0
  for: 30m
  severity: warning
  summary: The machine {{ $labels.machine }} cannot spread the API's address by {{ $labels.carrier }}.
