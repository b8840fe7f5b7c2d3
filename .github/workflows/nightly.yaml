# Runs the shards of test/test-groups.ts. The shards on-call, on-call-operator and rbac are not listed: they need a
# route from the host to the Pods and an audit log, which this kind cluster does not provide. The shard e2e-bitnami
# needs third-party sources, and e2e-platform, e2e-site-loss and kubernetes-1.29 need the cluster of scripts/kube.
name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  local:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    strategy:
      fail-fast: false
      matrix:
        shard: [scenarios, disks, etcd-3.5, etcd-3.7, slow, random, restore-simulation, migration-simulation, chart-simulation, kubernetes-newest]
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - run: make test-shard NAME=${{ matrix.shard }}

  minio:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - uses: mamba-org/setup-micromamba@v2
      - run: make test-shard NAME=minio

  release:
    runs-on: ubuntu-24.04
    container: node:24-bookworm # The release takes its base files from Debian 12.
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make audit test-shard NAME=release

  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    strategy:
      fail-fast: false
      matrix:
        shard: [e2e-lifecycle, e2e-data, e2e-backups, e2e-restores, e2e-histories, e2e-restore-kills, e2e-configuration, e2e-chart, e2e-chart-faults, e2e-chart-helm-3, e2e-chart-faults-helm-3, e2e-chart-gitops, e2e-renewed-ca, e2e-incidents, e2e-damage, e2e-loads, e2e-outages, e2e-maintenance, e2e-plain, e2e-migration, e2e-migration-kills, e2e-migration-faults, e2e-imports]
    env:
      QUORATE_E2E_ARTEFACTS: /tmp/e2e-artifacts
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - run: make with-kind TARGET='test-shard NAME=${{ matrix.shard }}'
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.shard }}
          path: /tmp/e2e-artifacts
