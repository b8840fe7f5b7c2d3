name: CI

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - run: make lint-workflows
      - run: make test
      - run: make test-extended

  kubernetes:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      QUORATE_E2E_ARTEFACTS: /tmp/e2e-artifacts
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The upgrade test builds an earlier commit.
      - uses: ./.github/actions/setup
      - uses: mamba-org/setup-micromamba@v2
      - run: make with-kind TARGET=test-kubernetes
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: e2e-artifacts
          path: /tmp/e2e-artifacts
