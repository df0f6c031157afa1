#cloud-config
# Installs the package nodeup from a signed apt repository, and then runs join.sh, which finds it in place.
# The key signs for this repository alone. It is written as a file, because the module "apt" would need gpg.
write_files:
- path: {{KEY_PATH}}
  encoding: b64
  content: {{KEY}}
- path: /etc/apt/sources.list.d/kopslite.list
  content: |
    deb [signed-by={{KEY_PATH}}] {{REPOSITORY}} ./
- path: /run/kopslite-join.sh
  permissions: "0600"
  encoding: b64
  content: {{SCRIPT}}
package_update: true
packages:
- [nodeup, "{{VERSION}}"]
runcmd:
- [sh, /run/kopslite-join.sh]
