name: CI

on:
  push:
    branches: [main]
  pull_request:
  # These two run the full campaigns.
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 360 || 60 }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the tests of mixed clusters build the released commits
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          # The last version is the default, and the static checks need JDK 17. A user's build is tried on JDK 25.
          java-version: |
            25
            17
          cache: maven
      - run: JDKS="$JAVA_HOME_25_X64" .ci/run ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '--full' || '' }}
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs
          path: |
            **/target/*-reports/*.txt
            /tmp/junit*/**/*.log
            /tmp/junit*/**/*.out
            /tmp/junit*/**/*.err
