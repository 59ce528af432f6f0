# A push runs every stage on one version of Node, and the quick suite on the others.
# The nightly run and a tag run every stage on every version.
name: ci
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * *"
  workflow_call:
permissions:
  contents: read
jobs:
  stages:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        node: ${{ fromJSON((github.event_name == 'schedule' || github.ref_type == 'tag') && '["20", "22", "24", "26"]' || '["24"]') }}
        job:
          - { stages: static quick release windows, shard: 1/1 }
          - { stages: e2e, shard: 1/2 }
          - { stages: e2e, shard: 2/2 }
          - { stages: long sim, shard: 1/1 }
          - { stages: differential invariance soak, shard: 1/1 }
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: actions/setup-node@2028fbc5c25fe9cf00d9f06a71cc4710d4507903 # v6.0.0
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - name: Install micromamba
        working-directory: ${{ runner.temp }}
        env:
          VERSION: 2.3.2
          SHA256: 5512233cdd8564a671626081026dc861537a963baa06706baab08fac6f3bb9d2
        run: |
          curl --fail --silent --show-error --location --retry 3 --output mamba.tar.bz2 "https://micro.mamba.pm/api/micromamba/linux-64/$VERSION"
          sha256sum --check <<<"$SHA256  mamba.tar.bz2"
          mkdir mamba
          tar --extract --file mamba.tar.bz2 --directory mamba bin/micromamba
          echo "$RUNNER_TEMP/mamba/bin" >>"$GITHUB_PATH"
      - run: bash .ci/run ${{ matrix.job.stages }}
        env:
          SHARD: ${{ matrix.job.shard }}
  quick:
    if: github.event_name != 'schedule' && github.ref_type != 'tag'
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        node: ["20", "22", "26"]
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: actions/setup-node@2028fbc5c25fe9cf00d9f06a71cc4710d4507903 # v6.0.0
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: bash .ci/run quick
  # These jobs do not block a release yet.
  laptops:
    runs-on: ${{ matrix.os }}
    continue-on-error: true
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [windows-2025, macos-15]
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: actions/setup-node@2028fbc5c25fe9cf00d9f06a71cc4710d4507903 # v6.0.0
        with:
          node-version: "24"
          cache: npm
      - run: npm start
      - run: npm test
