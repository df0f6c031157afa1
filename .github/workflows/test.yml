name: Test
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true
env:
  WARNINGS: errors
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: swift:6.3-bookworm
      options: --privileged --cgroupns=host --init --volume /dev:/dev --volume /lib/modules:/lib/modules:ro --volume /var/lib/kopslite
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: make host corpus
      - run: make test
      - run: make smoke
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs
          include-hidden-files: true
          path: |
            .build/*.log
            .build/e2e-logs
  # Some code compiles only without optimisation, which should not first show at a tag.
  optimised:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: swift:6.3-bookworm
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: make release
