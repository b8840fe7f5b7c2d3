# Needs the repository variables IMAGE_REPOSITORY and REGISTRY_USERNAME, and the secret REGISTRY_PASSWORD.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

env:
  REPOSITORY: ${{ vars.IMAGE_REPOSITORY }}

jobs:
  gate:
    uses: ./.github/workflows/ci.yaml

  build:
    needs: gate
    runs-on: ubuntu-24.04
    container: node:24-bookworm # The release takes its base files from Debian 12.
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: >-
          make release VERSION="${GITHUB_REF_NAME#v}" REPOSITORY="${REPOSITORY:?Set the variable IMAGE_REPOSITORY}"
          DIR=dist/published URL="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: dist/published

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v5
        with:
          name: release
          path: dist/published
      - run: skopeo login --username "$USERNAME" --password-stdin "${REPOSITORY%%/*}" <<<"$PASSWORD"
        env:
          USERNAME: ${{ vars.REGISTRY_USERNAME }}
          PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
      - run: make publish-image VERSION="${GITHUB_REF_NAME#v}" REPOSITORY="$REPOSITORY" DIR=dist/published
      # The assets include the chart and its index, so the release's download URL is a Helm repository.
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes ${{ contains(github.ref_name, '-') && '--prerelease' || '' }} dist/published/*
        env:
          GH_TOKEN: ${{ github.token }}
