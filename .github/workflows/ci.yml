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
        # A job may run for six hours at most, so each stage has its own. Together they have all test classes.
        command: >-
          ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request')
            && '[".ci/run"]'
            || '[".ci/campaign --nightly --time=10 tests", ".ci/campaign --nightly --time=10 seeds",
              ".ci/campaign --nightly --time=10 defects", ".ci/campaign --nightly --time=10 processes",
              ".ci/campaign --nightly --time=10 programs", ".ci/campaign --nightly --time=10 upgrade",
              ".ci/campaign --nightly --time=10 speed"]') }}
    timeout-minutes: 350
    steps:
      - name: Install Git and Maven
        # Debian's Maven is too old for the build, and only fetches the right one.
        run: |
          apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git maven procps
          maven=3.10.3
          mvn -B -q dependency:copy "-Dartifact=org.apache.maven:apache-maven:$maven:tar.gz:bin" -DoutputDirectory=/tmp
          tar -xzf "/tmp/apache-maven-$maven-bin.tar.gz" -C "$HOME"
          echo "$HOME/apache-maven-$maven/bin" >>"$GITHUB_PATH"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # upgrades build the releases
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Install micromamba, which installs Helm and Kubernetes, and Gradle
        uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: campaign
          create-args: -c conda-forge gradle
      - if: endsWith(matrix.command, 'programs')
        run: echo "$MAMBA_ROOT_PREFIX/envs/campaign/bin" >>"$GITHUB_PATH"
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: ${{ matrix.command }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports-${{ strategy.job-index }}
          path: |
            target/campaign
            **/target/*-reports
