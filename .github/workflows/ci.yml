name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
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
      - run: JDKS="$JAVA_HOME_25_X64" .ci/run
