name: micromamba
description: Installs micromamba, with which the tests fetch their pinned Terraform, its providers and older releases of Kubernetes.
runs:
  using: composite
  steps:
    - uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-version: 2.9.0-0
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
        generate-run-shell: false
