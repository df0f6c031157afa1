// SPDX-License-Identifier: Apache-2.0

/// What shows that an option has an effect.
struct OptionSamples: Sendable, CustomStringConvertible {
    /// A command line, or only the command where no sample is run.
    let line: [String]
    /// Options with their values, each with the words at the end of its row.
    private(set) var samples: [(option: String, end: [String])] = []

    var description: String { line.joined(separator: " ") }

    static let all: [Self] = rows.split(separator: "\n").reduce(into: [Self]()) { all, row in
        let words = row.split(separator: " ").map(String.init)
        guard row.hasPrefix(" ") else { return all.append(Self(line: words)) }
        let options = words.prefix { $0.hasPrefix("-") }
        for option in options {
            all[all.count - 1].samples.append((option, Array(words[options.count...])))
        }
    }

    init(line: [String]) { self.line = line }

    /// Each option of an indented row is added to the command line above it. A row may end with one of these:
    ///
    /// | End | Meaning |
    /// |---|---|
    /// | `!` | The run may fail, as when the value names something that the bench lacks; it has to fail in its own way. |
    /// | `request` | Only running machines show the effect, so the request that the options make is compared. |
    /// | `> SUITE [TEST]` or `> FILE` | Only running machines or servers show the effect, as they do in this test. |
    /// | `as COMMAND` | The two commands share its declaration and the code that applies it. |
    /// | `unshown` | No test shows the effect yet. |
    private static let rows = """
        adopt cluster
          --abandon --from --unset > AWSTakeoverTests badInputLeavesKopsServing
          --commit --yes > UsedClusterTests soItDoesWithEachTraitAlone
          --set=bogus !
          --expect-plan --etcd-binaries unshown
          --full as update cluster
        bundle --out TMP/a
          --out=TMP/b --url=bogus !
        create -f odd.yaml
          --validate=warn
          --filename=none.yaml !
          --share-keyring as create cluster
        create cluster
          --share-keyring > Tests/docs/team
        create cluster new.example.com --zones local-a --node-count 1 --kubernetes-version 1.20.2 --file-repository http://10.0.0.1/files
          --yes --target=store --out=TMP/a --output=json
        create cluster new.example.com --zones local-a -o json
          --dry-run
        create cluster new.example.com --network-cidr 10.1.0.0/24 --cloud metal --dry-run -o json
          --cloud=local --api-address=10.1.0.9 --gossip --bootstrapper=kubeadm --container-runtime=containerd
        create cluster new.example.com --network-cidr 10.1.0.0/24 --cloud metal --dns-zone example.com --dns-server 10.1.0.2 --dry-run -o json
          --dns-server=10.1.0.3
        create cluster new.example.com --zones us-east-1a --dry-run -o json
          --zones=us-east-1b --node-count=3 --control-plane-count=3 --control-plane-zones=us-east-1b --network-cidr=10.1.0.0/16
          --kubernetes-version=1.33.7 --etcd-version=3.5.26 --file-repository=https://a.example.com --networking=calico
          --preload-image=a --deep-image=a --channel=none --kubernetes-feature-gates=A --etcd-clusters=main
          --image=ami-0123456789abcdef0 --node-image=ami-0123456789abcdef0 --control-plane-image=ami-0123456789abcdef0
          --node-size=m5.large --control-plane-size=m5.large --node-volume-size=50 --control-plane-volume-size=50
          --node-volume-type=gp2 --control-plane-volume-type=gp2 --etcd-storage-type=gp2 --no-encrypt-etcd-storage
          --node-security-groups=sg-0123456789abcdef0 --control-plane-security-groups=sg-0123456789abcdef0
          --node-tenancy=dedicated --control-plane-tenancy=dedicated --no-associate-public-ip --cloud-labels=a=b
          --admin-access=10.0.0.0/8 --ssh-access=10.0.0.0/8 --ssh-public-key=key.pub --topology=private
          --api-loadbalancer-type=public --api-loadbalancer-class=network --dns=none --dns-zone=example.com
          --api-public-name=k.example.com --master-public-name=k.example.com --discovery-store=s3://a-b/c
          --api-ssl-certificate=arn:aws:acm:us-east-1:123456789012:certificate/a --networking=cilium-eni
          --set=spec.kubelet.maxPods=7 --override=spec.kubelet.maxPods=7 --unset=spec.kubelet --set-group=node:spec.maxSize=7
          --authorization=AlwaysAllow !
        create cluster new.example.com --zones us-east-1a --topology private --dry-run -o json
          --bastion
        create cluster new.example.com --zones us-east-1a --topology private --bastion --dry-run -o json
          --bastion-image=ami-0123456789abcdef0
        create cluster new.example.com --zones us-east-1a -t private --network-cidr 10.1.0.0/16 --vpc vpc-0123456789abcdef0 --subnets subnet-0123456789abcdef0 --dry-run -o json
          --network-id=vpc-0123456789abcdef1 --utility-subnets=subnet-0123456789abcdef1
        create cluster new.example.com --zones us-east-1a --network-cidr 10.1.0.0/16 --vpc vpc-0123456789abcdef0 --dry-run -o json
          --subnets=subnet-0123456789abcdef0 --disable-subnet-tags
        create cluster new.example.com --zones us-central1-a --project my-project --dry-run -o json
          --project=my-other --gce-service-account=a@my-project.iam.gserviceaccount.com
        create cluster new.example.com --cloud openstack --zones nova --image debian-13 --os-ext-net public --api-loadbalancer-type public --dry-run -o json
          --os-ext-net=other --os-ext-subnet=a --os-dns-servers=10.0.0.2 --os-octavia --os-octavia-provider=ovn
          --os-lb-floating-subnet=a --os-kubelet-ignore-az
        create cluster new.example.com --cloud openstack --zones nova --image debian-13 --os-ext-net public --os-network a --subnets b --network-cidr 10.1.0.0/16 --dry-run -o json
          --os-network=other
        create cluster new.example.com --cloud vsphere --image debian-13 --network-cidr 10.1.0.0/24 --vsphere-datacenter dc --vsphere-datastore store --vsphere-resource-pool pool --dry-run -o json
          --vsphere-server=a.example.com --vsphere-datacenter=a --vsphere-datastore=a --vsphere-resource-pool=a
          --vsphere-folder=a --vsphere-network=a
        create instancegroup more
          --dry-run
          --edit --subnet=bogus --zone=bogus !
        create instancegroup more --dry-run
          --role=ControlPlane --set=spec.maxSize=7 --unset=spec.nodeLabels --output=json
        create keypair
          --cert --key --primary > OwnKeysTests aNewClusterTakesTheOperatorsCA
          --years > KeypairTests refusals
          --force --recovery > RecoveryTests aFileFromBeforeEveryReaderKeyWasChangedStillOpens
        distrust keypair
          --force --recovery as create keypair
        promote keypair
          --force --recovery as create keypair
        trust keypair
          --force --recovery as create keypair
        create secret other -f key.pub
          --for=node
          --filename=new.yaml !
        create secret token -f new.yaml
          --force
        create sshpublickey -i key.pub
          --ssh-public-key=none.pub !
        delete cluster
          --yes --unregister
          --region --project > GCETests otherClients
          --cloud > TicketMachineTests ownership
          --count --interval --wait > DayTwoTests aDeletionIsTriedAgain
          --external --without-keyring > RecoveryTests aDeletionSaysWhatIsLostAndCanBeForbidden
        delete file -f spare.yaml
          --yes
          --filename=none.yaml !
          --cloudonly > DeletionGuardTests everyCommandKeepsTheRule
        delete instance
          --yes --post-drain-delay > DayTwoTests aMachineIsDrainedBeforeItIsDeleted
          --drain-timeout --fail-on-drain-error > DayTwoTests aBudgetKeepsTheMachineInService
          --cloudonly > DeletionGuardTests everyCommandKeepsTheRule
          --surge --validate-count --validation-timeout --fail-on-validate-error > AWSKopsScriptTests aDeletedWorkerIsSucceeded
          --api-server --use-kubeconfig as validate cluster
        delete instancegroup spare
          --yes
          --cloudonly > AWSFlagTests aScriptReadsAPlanAndApprovesIt
          --full as update cluster
          --target=store --accept-rollback --allow-downgrade --accept-new-digests --expect-digests=a request
        delete secret token
          --yes
        delete sshpublickey
          --yes > AWSMachineTests
        edit cluster --set spec.kubelet.maxPods=70
          --set=spec.kubelet.maxPods=80 --unset=spec.kubelet.anonymousAuth
        edit instancegroup nodes --set spec.maxSize=7
          --set=spec.maxSize=8 --unset=spec.nodeLabels
        enroll --host 10.0.0.7
          --cluster --ssh-user --ssh-port --ignore --script as toolbox enroll
          --instance-group --host --machine --etcd-volume --credentials as export join
        etcd backup
          --wait > EtcdBackupTests
          --etcd-cluster=bogus !
        etcd status
          --etcd-cluster=bogus !
        etcd export
          --out --plain > RecoveryTests aFileIsRestoredAndWrittenPlain
          --accept-differences > HostileRecoveryTests aDeletedSecretThatIsLeftInTheStoreIsNotSigned
        etcd export --out TMP/a
          --backup=bogus --etcd-cluster=bogus !
        etcd restore
          --abandon > EtcdRestoreTests abandoned
          --backup --lost > EtcdRestoreTests planned
          --from --yes > RecoveryTests aFileIsRestoredAndWrittenPlain
          --accept-differences > RecoveryTests aFileFromBeforeEveryReaderKeyWasChangedStillOpens
          --accept-plain-snapshot --etcd-binaries > Tests/e2e/cases/recovery/run
          --etcd-cluster=bogus !
        etcd backups
          --etcd-cluster=bogus !
        explain
          --json-schema
        export join --instance-group nodes --host 10.0.0.7
          --machine=rack7 --validity=2h
          --instance-group=bogus --host=bogus --etcd-volume=bogus --credentials=none !
        export kubeconfig
          --admin --auth-plugin --kubeconfig=TMP/a --username=alice
          --use-kubeconfig
          --user=bogus !
          --groups > NamedUserTests
          --all --internal --api-server > DayTwoTests aKubeconfigHasTheChosenServer
        export kubeconfig --username alice
          --validity=1h
        export user-data --instance-group nodes --host 10.0.0.7 --out TMP/a
          --out=TMP/b --format=nocloud
          --apt-key --apt-repository --credentials-url > UserDataTests seed
          --instance-group --host --machine --etcd-volume --credentials --validity as export join
        get addons
          --output=json
        get all
          --output=json
          --name=other.example.com --state=memory://other !
          --config > DayTwoTests aConfigurationFileNamesTheStore
          --keyring > KeypairTests keyringInAFile
        get assets
          --output=json --images
        get assets --copy --to file:///second
          --to=bogus !
        get assets --to file:///second
          --copy !
        get audit-log
          --since=bogus --until=bogus !
        get clusters
          --output=json
        get clusters -o yaml
          --full --list
        get all -o yaml
          --list
        get drift
          --output=json
        get endpoints
          --output unshown
        get instancegroups nodes
          --output=json
        get instancegroups nodes -o json
          --list
        get instances
          --output=json
          --api-server --use-kubeconfig as validate cluster
        get instances -o json
          --list
        get keypairs
          --output=json
          --distrusted > OwnKeysTests allKeysetsAreRotatedTogether
        get machinedeployments nodes
          --output=json
        get machinedeployments nodes -o json
          --list
        get machines
          --output --list as get machinedeployments
        get machinesets
          --output --list as get machinedeployments
        get secrets
          --output=json
        get sshpublickeys --list
          --output=json
        get sshpublickeys -o json
          --list
        helpers kubectl-auth --cluster demo.example.com
          --api-version=v1 --lifetime=2h
          --cluster=other.example.com !
          --username --groups as export kubeconfig
        import keypair kubernetes-ca
          --from > LastCopyTests damagedKeyset
          --filename=none !
        init
          --address --machine --etcd-volume --ignore --wait > InitTests
          --yes > AddressChangeTests
          --with-addons > Tests/e2e/site
          --from --keyring > Tests/e2e/cases/one-machine/run
          --accept-differences --backup --specs as recover cluster
          --kubernetes-version --etcd-version --file-repository --container-runtime --bootstrapper --networking as create cluster
          --preload-image --deep-image --channel --authorization --set --unset as create cluster
          --accept-new-digests --expect-digests=a request
        log
          --limit=1 --output=json
        reconcile cluster
          --yes --expect-plan > PlanDigestTests reconciliation
          --cloudonly > DeletionGuardTests everyCommandKeepsTheRule
          --full as update cluster
          --drain-timeout=1s --validation-timeout=1s --post-drain-delay=1s --node-interval=1s request
          --control-plane-interval=1s --validate-count=3 request
          --fail-on-drain-error=false --fail-on-validate-error=false !
          --pre-hook --post-hook --interactive as rolling-update cluster
          --accept-rollback --allow-downgrade --accept-new-digests --expect-digests=a request
          --skip-preflight --allow-removed-settings as update cluster
          --api-server --use-kubeconfig as validate cluster
        recover cluster
          --from --yes --accept-differences > RecoveryTests controlPlanesBringBackWhatIsNewerThanTheFile
          --without-backup-store > RecoveryTests aDrillCanLeaveTheSecondStoreAlone
          --backup > LinesOfDataTests linesWithoutANoteTakeAName
          --specs > LinesOfDataTests specsThatLeadByAFutureDateTakeAName
        recover cluster --from none
          --target=store --accept-new-digests --expect-digests=a request
          --wait unshown
          --full as update cluster
        replace -f new.yaml
          --dry-run
          --filename=none.yaml !
          --force --force-conflicts > GitTests changesOfOthersAreKeptAndConflictsRefused
        replace -f odd.yaml
          --validate=warn
        reset
          --yes > Tests/e2e/cases/one-machine/run
        revert 1
          --yes
          --target=store --accept-rollback --allow-downgrade request
          --urgent
          --cloudonly > DeletionGuardTests everyCommandKeepsTheRule
          --skip-preflight --allow-removed-settings as update cluster
          --full as update cluster
        rolling-update cluster
          --drain-timeout=1s --validation-timeout=1s --post-drain-delay=1s --node-interval=1s request
          --control-plane-interval=1s --validate-count=3 request
          --fail-on-drain-error=false --fail-on-validate-error=false --instance-group-roles=bastion
          --instance-group=bogus !
          --pause > RollingUpdateTests twoOperators
          --pre-hook --post-hook --interactive --yes > RollingUpdateTests hooksAndQuestions
          --abort > RollingUpdateTests holds
          --cloudonly > RollingUpdateTests otherGroups
          --force > NodeDrainTests balancers
          --reboot > RollingRebootTests onlyTheFlagRebootsAndValidateNamesIt
          --api-server --use-kubeconfig as validate cluster
        status
          --output=json
          --api-server --use-kubeconfig as validate cluster
        toolbox boot-config --group nodes --machine nodes-1 --address 10.64.0.2
          --address=10.64.0.3
          --group=bogus --machine=bogus !
        toolbox can-reach shop/web shop/database --port 80
          --port --output > CanReachTests
          --api-server --use-kubeconfig as validate cluster
        toolbox dump --out TMP/a.tar
          --out=TMP/b.tar --output=json
          --dir --max-nodes > DayTwoTests outputHasKopsShapes
          --skip-machines > DumpTests aBrokenClusterIsDumpedFromTheStoreAlone
        toolbox dump -o json
          --no-cloud-resources
        toolbox enroll --instance-group nodes --host 10.0.0.7
          --cluster=other.example.com --ssh-user=admin --ignore=swap !
          --instance-group --host --machine --etcd-volume --credentials as export join
          --script > AddressChangeTests
          --ssh-port unshown
        toolbox machine-key --machine nodes-1 --address 10.64.0.2
          --machine=bogus --address=bogus !
        toolbox monitoring
          --format=dashboard --runbook-url=https://a.example.com/guide
        toolbox move-claim data --to nodes-1
          --namespace --to --yes > ClaimMoveTests
          --api-server --use-kubeconfig as validate cluster
        toolbox move-keyring
          --to=shared
          --yes > Tests/docs/team
        toolbox policy --role node
          --role=control-plane --machine=nodes-1
          --format=aws !
        toolbox reader-key --role node
          --role=control-plane
        toolbox store grant alice --directory TMP --role operator --url https://a.example.com
          --shared > Tests/e2e/cases/openstack/run
          --directory=bogus --role=bogus --url=bogus --cluster=a.b --certificate=none !
        toolbox store revoke alice --directory TMP
          --cluster=a.b !
          --all > ServedStoreTests revokingAllFailsForAWrongNameOrDirectory
          --directory=bogus !
        toolbox move-store
          --to --script --yes > StoreMoveTests
        toolbox store setup
          --host --ssh-user > Tests/e2e/cases/growing-site/run
          --ssh-port --address --port --holder > StoreSetupTests
        toolbox store serve
          --directory > Tests/e2e/metal
        toolbox template
          --channel --config-value --fail-on-missing --format-yaml --set --set-string --values > TemplateTests itRendersAsKopsDoes
          --template --snippets > TemplateTests
          --out > Tests/docs/kops-guides
        update cluster
          --yes --urgent --output=json --detailed-exitcode --instance-group=nodes --instance-group-roles=node --out=TMP/a
          --target=terraform --ssh-public-key=none.pub !
          --skip-preflight --allow-removed-settings > FatalSettingTests
          --accept-rollback --allow-downgrade --accept-new-digests --expect-digests=a request
        update cluster --yes
          --create-kube-config --admin
          --wait=0 !
          --expect-plan > PlanDigestTests
          --full > TerminalPlanTests
          --cloudonly > DeletionGuardTests everyCommandKeepsTheRule
          --user --internal --kubeconfig --validity as export kubeconfig
          --api-server --use-kubeconfig as validate cluster
        upgrade cluster
          --skip-preflight --allow-removed-settings > FatalSettingTests
          --channel=none.yaml --kubernetes-version=bogus --to=bogus !
          --finish --yes > UpgradeTests emulation
          --drain-timeout=1s --validation-timeout=1s --post-drain-delay=1s --node-interval=1s request
          --control-plane-interval=1s --validate-count=3 request
          --fail-on-drain-error=false --fail-on-validate-error=false !
          --pre-hook --post-hook --interactive as rolling-update cluster
        validate cluster
          --output=json
          --deep request
          --count --interval --wait > RollingUpdateTests count
          --max-unready-nodes > RollingUpdateTests unready
          --whole-store > MetalTests mirror
          --api-server --use-kubeconfig --kubeconfig > DayTwoTests theAPIIsReachedInTheChosenWay
        validate cluster --deep
          --deep-image=a --deep-load-balancer --deep-claim --deep-timeout=1s request
        version
          --short
        watch cluster --timeout 2s
          --once
          --timeout=1s !
          --until-converged > FollowTests watchingGoesOnUntilTheGenerationInForceIsFollowed
        """
}
