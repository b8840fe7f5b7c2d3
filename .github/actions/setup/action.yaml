name: Set up
description: Installs Node and Go, and restores the binaries that the tests build.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v6
      with:
        node-version: 24
        cache: npm
    - uses: actions/setup-go@v6
      with:
        go-version: stable
        cache: false
    - uses: actions/cache@v4
      with:
        path: |
          ~/.cache/quorate
          ~/.cache/quorate-kube
        key: tools-${{ github.job }}-${{ hashFiles('scripts/tools/**', 'src/model/etcd-version.ts') }}
        restore-keys: tools-${{ github.job }}-
