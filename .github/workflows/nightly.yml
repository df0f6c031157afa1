name: Nightly
on:
  schedule:
    - cron: '23 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  pins:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - run: make check-pins
  list:
    runs-on: ubuntu-24.04
    outputs:
      areas: ${{ steps.list.outputs.areas }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        run: make list-areas >> "$GITHUB_OUTPUT"
  area:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        area: ${{ fromJSON(needs.list.outputs.areas) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    container:
      image: swift:6.3-bookworm
      options: --privileged --cgroupns=host --init --volume /dev:/dev --volume /lib/modules:/lib/modules:ro --volume /var/lib/kopslite
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      # For Terraform and its providers, and for older releases of Kubernetes.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
      - run: make e2e AREA=${{ matrix.area }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-${{ matrix.area }}
          include-hidden-files: true
          path: |
            .build/*.log
            .build/e2e-logs
