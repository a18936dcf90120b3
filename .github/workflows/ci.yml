# Runs .ci/run for each change, and the campaign at night.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.command }}
    runs-on: ubuntu-24.04
    # The system tests use Debian's builds of etcd and others, and mount small disks.
    container:
      image: debian:12
      options: --privileged --init
    strategy:
      fail-fast: false
      matrix:
        # The campaign has parts, because a job may run for six hours at most.
        command: >-
          ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request')
            && '[".ci/run"]'
            || '[".ci/campaign ^core/", ".ci/campaign ^testing/simulator/", ".ci/campaign ^testing/server-simulator/",
              ".ci/campaign ^testing/system-tests/",
              ".ci/campaign \"^(libraries|service|tools|app|dist|examples|testing/(testkit|architecture-tests))/\""]') }}
    timeout-minutes: 350
    steps:
      - name: Install Git and Maven
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git maven procps
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # upgrades build the releases
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: ${{ matrix.command }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports-${{ strategy.job-index }}
          path: |
            target/campaign
            **/target/*-reports
