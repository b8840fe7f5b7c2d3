# Runs each shard of test/test-groups.ts as `make qualify` does, so a skipped test or a missing tool fails the job.
# The test cluster needs Debian 12 and root, so the jobs run in a privileged container.
name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  shard:
    runs-on: ubuntu-24.04
    container:
      image: node:24-bookworm
      options: --privileged --cgroupns=host --volume /lib/modules:/lib/modules:ro --volume /dev:/dev --volume /var/lib/quorate-kube
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        shard: [scenarios, disks, etcd-versions, stores, simulations, release, kubernetes-versions, e2e-lifecycle, e2e-backups, e2e-security, e2e-migration, e2e-chart, e2e-platform, e2e-upgrades, on-call, campaign]
    env:
      QUORATE_E2E_ARTEFACTS: /tmp/e2e-artifacts
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The upgrade tests build earlier commits.
      - uses: ./.github/actions/setup
      - uses: mamba-org/setup-micromamba@v2
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - if: matrix.shard == 'release'
        run: make audit
      - run: make qualify ONLY=${{ matrix.shard }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: results-${{ matrix.shard }}
          path: .cache/test-results
          include-hidden-files: true
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.shard }}
          path: /tmp/e2e-artifacts

  # This check reads the audit logs of the other shards, and that of the gate's e2e tests.
  rbac:
    needs: shard
    runs-on: ubuntu-24.04
    container:
      image: node:24-bookworm
      options: --privileged --cgroupns=host --volume /lib/modules:/lib/modules:ro --volume /dev:/dev --volume /var/lib/quorate-kube
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: ./.github/actions/setup
      - uses: mamba-org/setup-micromamba@v2
      - uses: actions/download-artifact@v5
        with:
          pattern: results-*
          merge-multiple: true
          path: .cache/test-results
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make qualify ONLY='kubernetes rbac'
