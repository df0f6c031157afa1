// SPDX-License-Identifier: Apache-2.0

extension Catalogue {
    /// The files in `Entries`.
    static let shipped = [
        PackageResources.amazon_vpc_yaml,
        PackageResources.aws_cloud_controller_yaml,
        PackageResources.aws_ebs_csi_driver_yaml,
        PackageResources.aws_iam_authenticator_yaml,
        PackageResources.aws_load_balancer_controller_yaml,
        PackageResources.calico_yaml,
        PackageResources.cert_manager_yaml,
        PackageResources.cilium_yaml,
        PackageResources.cluster_autoscaler_yaml,
        PackageResources.external_dns_yaml,
        PackageResources.flannel_yaml,
        PackageResources.gce_cloud_controller_yaml,
        PackageResources.gce_pd_csi_driver_yaml,
        PackageResources.kindnet_yaml,
        PackageResources.kube_network_policies_yaml,
        PackageResources.kube_router_yaml,
        PackageResources.local_path_provisioner_yaml,
        PackageResources.metallb_yaml,
        PackageResources.metrics_server_yaml,
        PackageResources.node_exporter_yaml,
        PackageResources.node_local_dns_yaml,
        PackageResources.node_problem_detector_yaml,
        PackageResources.pod_identity_webhook_yaml,
        PackageResources.snapshot_controller_yaml,
        PackageResources.digitalocean_cloud_controller_yaml,
        PackageResources.digitalocean_csi_driver_yaml,
        PackageResources.openstack_cinder_csi_driver_yaml,
        PackageResources.openstack_cloud_controller_yaml,
        PackageResources.vsphere_cloud_controller_yaml,
        PackageResources.vsphere_csi_driver_yaml,
        PackageResources.traefik_yaml,
    ]
}
