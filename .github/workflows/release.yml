name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
env:
  TAG: ${{ github.ref_name }}
  REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
  DEB_MAINTAINER: ${{ vars.DEB_MAINTAINER }}
jobs:
  dist:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container:
      image: swift:6.3-bookworm
      options: --privileged --cgroupns=host --init --volume /dev:/dev --volume /lib/modules:/lib/modules:ro --volume /var/lib/kopslite
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: make dist
      - uses: ./.github/actions/micromamba
      - run: make test-dist
      - uses: actions/upload-artifact@v6
        with:
          name: dist
          path: .build/dist
          include-hidden-files: true
          if-no-files-found: error
  reproducible:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: swift:6.3-bookworm
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: make reproducible
  draft:
    needs: [dist, reproducible]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v7
        with:
          name: dist
          path: .build/dist
      - run: make draft-release
        env:
          GH_TOKEN: ${{ github.token }}
