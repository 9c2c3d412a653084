name: CI

on:
  push:
    branches: [main]
  pull_request:
  # These two run the full tier.
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:

permissions:
  contents: read

env:
  TIER: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '--full' || '' }}

jobs:
  # The script names its steps, so this workflow cannot leave one out.
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      steps: ${{ steps.list.outputs.steps }}
      minutes: ${{ env.TIER == '--full' && 350 || 120 }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: |
          steps=$(.ci/run ${TIER:+"$TIER"} --list | jq -Rnc '[inputs]')
          echo "steps=$steps" >> "$GITHUB_OUTPUT"

  step:
    name: ${{ matrix.step }}
    needs: plan
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ fromJSON(needs.plan.outputs.minutes) }}
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.plan.outputs.steps) }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the tests of mixed clusters build the released commits
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - name: Install Maven
        env:
          MAVEN: 3.10.3
        run: |
          curl -fsS "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$MAVEN/apache-maven-$MAVEN-bin.tar.gz" | tar -xz -C "$RUNNER_TEMP"
          echo "$RUNNER_TEMP/apache-maven-$MAVEN/bin" >> "$GITHUB_PATH"
      # Each step needs other libraries, and only the first job with a key saves them.
      - uses: actions/cache@v4
        with:
          path: ~/.m2/repository
          key: maven-${{ matrix.step }}-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-${{ matrix.step }}-
      # The script fetches Kubernetes' controllers with micromamba, and Gradle if that is missing.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: tests/simulation/fetch-scripts
      # Torture and the tests with partitions need root. Maven still uses the repository that is cached for this user.
      - name: Run the step
        env:
          STEP: ${{ matrix.step }}
        run: |
          sudo --preserve-env env "PATH=$PATH" "MAVEN_OPTS=-Duser.home=$HOME" .ci/run ${TIER:+"$TIER"} "$STEP"
      - name: Make root's files readable for the cache and the logs
        if: always()
        run: |
          mkdir -p ~/.m2
          sudo find . ~/.m2 -xdev -user root -exec chown -h "$USER" {} +
          sudo find /tmp -xdev -path '/tmp/junit*' -exec chown -h "$USER" {} +
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.step }}
          path: |
            **/target/*-reports/*.txt
            tests/schedules/target/reports/*.txt
            /tmp/junit*/**/*.log
            /tmp/junit*/**/*.out
            /tmp/junit*/**/*.err
