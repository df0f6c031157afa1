name: Prepare
description: Lets make run in Swift's container image; make fetches everything else.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        packaging/prerequisites make git ca-certificates
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
