// SPDX-License-Identifier: Apache-2.0
import Core

extension Root {
    /// A command's help shows the first three lines that begin with its name, so the most common ones come first.
    static let examples = HelpExamples(
        """
        create cluster demo.example.com --zones us-east-1a --node-count 2
        update cluster demo.example.com --yes
        validate cluster demo.example.com --wait 10m
        create -f cluster.yaml
        create instancegroup large --name demo.example.com --set spec.maxSize=5
        create cluster lab.example.com --cloud metal --network-cidr 192.168.1.0/24
        create keypair kubernetes-ca --name demo.example.com
        create secret dockerconfig -f config.json --name demo.example.com
        create sshpublickey demo.example.com -i ~/.ssh/id_ed25519.pub
        init
        init lab.example.com --address 192.168.1.11 --with-addons
        init --from backup --keyring keyring.json
        enroll --host 192.168.1.12 --ssh-user admin
        enroll lab.example.com --instance-group large --host 192.168.1.13
        status demo.example.com
        status demo.example.com -o json
        reset --yes
        toolbox store setup --host 192.168.1.5 --ssh-user admin
        toolbox move-store lab.example.com --to https://192.168.1.5:3980 --yes
        helpers complete -- get cl
        completion bash
        edit cluster demo.example.com
        edit instancegroup nodes --name demo.example.com --set spec.maxSize=5
        set cluster demo.example.com spec.kubelet.maxPods=50
        set instancegroup nodes spec.maxSize=5 --name demo.example.com
        unset cluster demo.example.com spec.kubelet.maxPods
        unset instancegroup nodes spec.taints --name demo.example.com
        replace -f cluster.yaml
        get clusters
        get all demo.example.com -o yaml
        get instancegroups --name demo.example.com
        get addons demo.example.com
        get assets demo.example.com
        get audit-log demo.example.com --since 7d
        get drift demo.example.com
        get endpoints demo.example.com
        get instances demo.example.com
        get keypairs --name demo.example.com
        get machinedeployments --name demo.example.com -o yaml
        get machines --name demo.example.com
        get machinesets --name demo.example.com
        get secrets --name demo.example.com
        get sshpublickeys demo.example.com
        get timings demo.example.com
        explain spec.kubelet.maxPods
        explain --json-schema
        update cluster demo.example.com --target terraform --out infra --yes
        rolling-update cluster demo.example.com
        rolling-update cluster demo.example.com --instance-group nodes --yes
        reconcile cluster demo.example.com --yes
        upgrade cluster demo.example.com --to 1.36
        preflight demo.example.com
        bundle demo.example.com --out bundle
        log demo.example.com
        diff 1 2 --name demo.example.com
        revert 1 --name demo.example.com
        promote keypair kubernetes-ca --name demo.example.com
        trust keypair kubernetes-ca ID --name demo.example.com
        distrust keypair kubernetes-ca --name demo.example.com
        import keypair kubernetes-ca --from MACHINE --name demo.example.com
        adopt cluster demo.example.com --from s3://KOPS_BUCKET
        recover cluster demo.example.com --from demo.backup
        watch cluster demo.example.com
        export kubeconfig demo.example.com --admin
        export join lab.example.com --host 192.168.1.12
        export user-data lab.example.com --host 192.168.1.12 --out user-data
        delete cluster demo.example.com
        delete instancegroup large --name demo.example.com
        delete instance MACHINE --name demo.example.com
        delete file -f cluster.yaml
        delete secret dockerconfig --name demo.example.com --yes
        delete sshpublickey demo.example.com --yes
        etcd status demo.example.com
        etcd backups demo.example.com
        etcd restore demo.example.com
        etcd backup demo.example.com --wait 10m
        etcd export demo.example.com --out demo.backup
        toolbox dump demo.example.com --out dump.tar
        toolbox enroll lab.example.com --instance-group nodes --host 192.168.1.12
        toolbox template --template cluster.tmpl.yaml --values values.yaml
        toolbox boot-config lab.example.com --group nodes --machine nodes-1 --address 192.168.1.12
        toolbox move-claim data --namespace shop --to rack1 --name lab.example.com
        toolbox can-reach shop/web shop/database --port 5432 --name demo.example.com
        toolbox console MACHINE --name demo.example.com
        toolbox exec MACHINE --name demo.example.com -- nodeup status
        toolbox machine-key lab.example.com --machine nodes-1 --address 192.168.1.12
        toolbox monitoring --format dashboard
        toolbox move-keyring demo.example.com --to shared
        toolbox policy demo.example.com --role node
        toolbox reader-key lab.example.com --role node
        toolbox start MACHINE --name demo.example.com
        toolbox stop MACHINE --name demo.example.com
        toolbox store refresh
        toolbox store serve --directory /srv/store
        toolbox store grant alice --role operator --directory /srv/store --url https://store.example.com
        toolbox store revoke alice --directory /srv/store
        helpers kubectl-auth --cluster demo.example.com
        version --short
        help create cluster
        """
    )
}
