// SPDX-License-Identifier: Apache-2.0

extension CommandTable {
    /// Every command and option of kops 1.36, in the notation that ``CommandTable`` describes.
    ///
    /// - Source: kops v1.36.2 `docs/cli`, and for the older spellings that folder from 1.11 on.
    static let rows = """
        *
          --name= --state= --config= -v,--v=
          --alsologtostderrthreshold= --legacy_stderr_threshold_behavior ~ only -v chooses what is logged
          old --logtostderr --alsologtostderr --stderrthreshold= --vmodule= --log_backtrace_at= --one_output ~ only -v chooses what is logged
          old --log_dir= --log_file= --log_file_max_size= --add_dir_header --skip_headers --skip_log_headers ~ messages go to standard error
        completion bash
          --no-descriptions = the completions for bash have none
        completion fish
          --no-descriptions ~ the completions always have descriptions
        completion zsh
          --no-descriptions ~ the completions always have descriptions
        completion powershell ! use the completions for bash, fish or zsh
        create
          -f,--filename=
        create cluster
          --admin-access= --api-loadbalancer-type= --associate-public-ip --authorization= --bastion --channel= --cloud= --cloud-labels=
          --control-plane-count= --control-plane-image= --control-plane-security-groups= --control-plane-size= --control-plane-tenancy=
          --control-plane-volume-size= --control-plane-zones= --dns= --dns-zone= --dry-run --encrypt-etcd-storage --etcd-storage-type=
          --gce-service-account= --image= --kubernetes-feature-gates= --kubernetes-version= --network-cidr= --network-id= --networking=
          --node-count= --node-image= --node-security-groups= --node-size= --node-tenancy= --node-volume-size= --os-dns-servers=
          --os-ext-net= --os-ext-subnet= --os-kubelet-ignore-az --os-lb-floating-subnet= --os-network= --os-octavia --os-octavia-provider=
          --out= -o,--output= --project= --set= --ssh-access= --ssh-public-key= --subnets= --target= -t,--topology= --unset=
          --utility-subnets= -y,--yes --zones=
          --api-public-name= > --set=spec.masterPublicName=$
          --api-ssl-certificate= > --api-loadbalancer-class=network --set=spec.api.loadBalancer.sslCertificate=$
          --associate-public-ip=false > --no-associate-public-ip
          --bastion-image= > --set-group=bastion:spec.image=$
          --control-plane-volume-type= > --set-group=control-plane:spec.rootVolumeType=$
          --disable-subnet-tags > --set=spec.DisableSubnetTags=true
          --disable-subnet-tags=false = a cluster that is created as kops tags the existing subnets that it uses
          --discovery-store= > --discovery-store=$ --set=spec.serviceAccountIssuerDiscovery.enableAWSOIDCProvider=true --set=spec.iam.useServiceAccountExternalPermissions=true
          --encrypt-etcd-storage=false > --no-encrypt-etcd-storage
          --etcd-clusters=
          --instance-manager=cloudgroups = the cloud's groups launch the machines
          --instance-manager= ! leave it out; instead of Karpenter, use --set spec.clusterAutoscaler.enabled=true
          --ipv6 ! leave it out, since pods have IPv4 addresses; machines get IPv6 ones from a subnet's ipv6CIDR
          --networking=amazon-vpc-routed-eni > --networking=amazonvpc
          --networking=canal ! use calico, which enforces the same policies
          --networking=cilium-eni > --networking=cilium --set=spec.networking.cilium.ipam=eni
          --networking=cilium-etcd ! use cilium, which keeps its state in Kubernetes
          --node-volume-type= > --set-group=node:spec.rootVolumeType=$
          --os-kubelet-ignore-az=false > --os-kubelet-ignore-az=false
          --os-octavia=false > --os-octavia=false
          old --api-loadbalancer-class= --container-runtime= --master-count= --master-image= --master-security-groups= --master-size=
          old --master-tenancy= --master-volume-size= --master-zones= --vpc=
          old --add= ! list the manifests in spec.addons
          old --api-server-count= ! use --control-plane-count
          old --azure-admin-user= --azure-resource-group-name= --azure-route-table-name= --azure-subscription-id= --azure-tenant-id= ! choose another cloud
          old --config-base= ! use --state
          old --discovery-service= ! use --discovery-store
          old --spotinst-orientation= --spotinst-product= ! for spot instances, set a group's spec.mixedInstancesPolicy
          old --master-public-name= > --set=spec.masterPublicName=$
          old --model= ~ there are no models to choose from
          old --override= > --set=$
        create instancegroup
          --dry-run --edit -o,--output= --role= --subnet= --zone=
          --edit=false > --no-edit
        create keypair
          --cert= --key= --primary
        create secret ciliumpassword ~ it is stored like any secret, but Cilium does not read it; for encryption, set its encryptionType to wireguard
          -f,--filename= --force
        create secret dockerconfig
          -f,--filename= --force
        create secret encryptionconfig
          -f,--filename= --force
        create secret keypair ca > create keypair kubernetes-ca --primary
          old --cert= --key=
        create secret sshpublickey * > create sshpublickey
          old -i,--pubkey= --ssh-public-key= > --ssh-public-key=$
        create sshpublickey
          -i,--ssh-public-key=
          old --pubkey= > --ssh-public-key=$
        delete
          -f,--filename= -y,--yes
        delete cluster
          --count= --external --interval= --region= --unregister --wait= -y,--yes
        delete instance
          --api-server= --cloudonly --fail-on-drain-error --fail-on-validate-error --post-drain-delay= --surge --use-kubeconfig
          --validate-count= --validation-timeout= -y,--yes
          --fail-on-drain-error=false > --no-fail-on-drain-error
          --fail-on-validate-error=false > --no-fail-on-validate-error
          --surge=false > --no-surge
        delete instancegroup
          -y,--yes
        delete secret
        delete secret keypair * ! rotate keys with kopslite create keypair all --name NAME, and then promote and distrust
        delete secret sshpublickey * > delete sshpublickey
        delete sshpublickey
        delete sshpublickey sshpublickey > delete sshpublickey
        describe ! use the commands get keypairs and get secrets
        distrust keypair
        edit cluster
          --set= --unset=
        edit instancegroup
          --set= --unset=
        export kubeconfig
          --admin --all --api-server= --auth-plugin --internal --kubeconfig= --user=
          --admin=* > --admin --validity=$
        get
          -o,--output=
        get all
        get assets
          --copy
        get clusters
          --full
        get instancegroups
        get instances
          --api-server= --use-kubeconfig
        get keypairs
          --distrusted
        get secrets
          old --type= ~ only secrets are listed; see also get keypairs and get sshpublickeys
        get sshpublickeys
        import cluster ! use kopslite adopt cluster NAME
        promote keypair
        reconcile cluster
          --api-server= --use-kubeconfig -y,--yes
          --allow-kops-downgrade = an older kopslite may update a cluster whose formats it knows
        replace
          -f,--filename= --force
        rolling-update cluster
          --api-server= --cloudonly --control-plane-interval= --drain-timeout= --force --instance-group= --instance-group-roles=
          -i,--interactive --node-interval= --post-drain-delay= --use-kubeconfig --validate-count= --validation-timeout= -y,--yes
          --admin= = it uses an administrator's certificate, which it renews
          --bastion-interval= ~ rolling updates leave bastions alone
          --fail-on-drain-error --fail-on-validate-error = a rolling update stops at an error
          --fail-on-drain-error=false --fail-on-validate-error=false ~ a rolling update always stops at an error; to update a cluster that is down, use --cloudonly
          old --master-interval=
          old --ig= --instance-groups= > --instance-group=$
          old --role= --roles= --instance-group-role= > --instance-group-roles=$
        toolbox addons apply ! list the channel in spec.addons, and run kopslite update cluster NAME
        toolbox addons list > get addons
        toolbox addons ! use kopslite get addons NAME
        toolbox bundle ! use the command toolbox enroll
        toolbox clusterapi ! use kopslite get machinedeployments --name NAME -o yaml
        toolbox dump
          --dir= --max-nodes= -o,--output=
          --cloud-resources
          --cloud-resources=false > --no-cloud-resources
          --k8s-resources ~ the archive has the Nodes; for other objects, use kubectl cluster-info dump
          --node-dump-timeout= ~ each machine has a fixed time to answer
          --private-key= --ssh-user= ~ machines in a cloud are not entered by SSH
        toolbox enroll
          --cluster= --host= --instance-group= --ssh-port= --ssh-user=
          --api-server= --use-kubeconfig ~ enrolling needs no API server
          --build-host ! use the command export join
          --pod-cidr= ! leave it out, since each node gets its range from spec.podCIDR
        toolbox instance-selector ! choose the types with ec2-instance-selector, and list them in a group's spec.mixedInstancesPolicy.instances
        toolbox template
          --channel= --config-value= --fail-on-missing --format-yaml --out= --set= --set-string= --snippets= --template= --values=
          --fail-on-missing=false > --no-fail-on-missing
          old --output= > --out=$
        trust keypair
        update cluster
          --admin --api-server= --create-kube-config --instance-group= --instance-group-roles= --internal --out= --ssh-public-key=
          --target= --use-kubeconfig --user= -y,--yes
          --admin=* > --admin --validity=$
          --allow-kops-downgrade = an older kopslite may update a cluster whose formats it knows
          --create-kube-config=false > --no-create-kube-config
          --ignore-kubelet-version-skew = a new release is published for all groups
          --lifecycle-overrides= ~ the roles and networks that the spec names are never changed, but a securityGroupOverride gets the rules that the cluster needs
          --phase= ! leave it out, since an update has all phases and launches the machines too; to create the resources in stages, use --target terraform
          --phase=cluster = an update has all phases
          old --phase=assets ! use kopslite get assets NAME --copy --to URL
          --prune = resources that are no longer needed are deleted
          --target=dryrun ! leave out both it and --yes
          old --model= ~ there are no models to choose from
        upgrade cluster
          --channel= --kubernetes-version= -y,--yes
        validate cluster
          --api-server= --count= --interval= --kubeconfig= -o,--output= --use-kubeconfig --wait=
        version
          --short
          --server ! to see who has last changed a cluster, run kopslite log NAME
        """
}
