name: soak

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
    inputs:
      stages:
        description: Stages, separated by spaces. Without any, all that can run on a hosted runner.
      scale:
        description: Multiplies the time of searches, the faults of drills, and the keys.
        default: "1"

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      stages: ${{ steps.list.outputs.stages }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        env:
          CHOSEN: ${{ inputs.stages }}
          # They need files from outside this repository, RedisShake, a large disk or a kubelet.
          LEFT_OUT: cases|programs|move|size|kubernetes
        run: |
          stages=${CHOSEN:-$(.ci/soak/run --list | cut -d ' ' -f 1 | grep -vxE "$LEFT_OUT")}
          echo "stages=$(jq -cRs '[scan("\\S+")] | unique' <<<"$stages")" >>"$GITHUB_OUTPUT"

  stage:
    name: ${{ matrix.stage }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 210
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.list.outputs.stages) }}
    env:
      STAGE: ${{ matrix.stage }}
      SCALE: ${{ inputs.scale || '1' }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # Upgrades build earlier releases.
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/setup-go@v6
        with:
          go-version-file: .ci/order/go.mod
          cache: false
      - name: Install what the stage needs
        run: |
          case $STAGE in
            sidekiq) .ci/install ruby-sidekiq ;;
            sentinel) .ci/install ruby-redis php-cli php-predis ;;
            *) .ci/install ;;
          esac
          .mvn/get valkey redis-cli grpcurl go
      - name: Run the stage
        run: |
          launcher=()
          [ "$STAGE" != packages ] || launcher=(sudo --preserve-env env "PATH=$PATH")
          "${launcher[@]}" make soak STAGES="$STAGE"
          # A stage that lacks something has not passed, although make ends with 0.
          grep '^passed' target/soak/*/"$STAGE.result"
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: soak-${{ matrix.stage }}
          path: target/soak
