name: ci
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: test, command: .ci/run}
          - {name: sanitizers-catch2, command: tests/run --long sanitizers catch2}
          - {name: sanitizers-scenarios, command: tests/run --long sanitizers scenarios}
    runs-on: ubuntu-24.04
    timeout-minutes: 240 # It only ends a run that hangs.
    container:
      image: debian:12
      # The tests kill processes that need reaping, and keep their databases in /dev/shm.
      options: --init --shm-size 5g --ulimit nofile=20000
    steps:
      - name: Install git, which the checkout and the lints need
        run: |
          apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git
          git config --system safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The lints compare the tree with earlier commits.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: deploy/local/install-toolchain --with-node
      - run: ${{ matrix.command }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.name }}
          include-hidden-files: true
          path: |
            .local/log
            .local/reports
