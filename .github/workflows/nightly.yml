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
  # A stranger's first hour: no container, a Swift from swiftly, and the default releases from the official sites.
  defaults:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/swiftly
      - run: make test-defaults
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-defaults
          include-hidden-files: true
          path: |
            .build/*.log
            .demo/*.txt
  # A cluster's life under a writer, with the optimised programs. It belongs to no area.
  life:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    container:
      image: swift:6.3-bookworm
      options: --privileged --cgroupns=host --init --volume /dev:/dev --volume /lib/modules:/lib/modules:ro --volume /var/lib/kopslite
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - uses: ./.github/actions/micromamba
      - run: make soak ONLY=cluster-life
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-life
          include-hidden-files: true
          path: |
            .build/*.log
            .build/e2e-logs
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
      - uses: ./.github/actions/micromamba
      - run: make host
      - run: make e2e AREA=${{ matrix.area }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-${{ matrix.area }}
          include-hidden-files: true
          path: |
            .build/*.log
            .build/e2e-logs
