# Runs the README's commands on each system. On one, it runs the merge tier, and builds and starts the optimised program.
# For a tag, it also keeps the packages as artifacts. It publishes nothing.
name: Build

on:
  pull_request:
  push:
    branches: [main]
    tags: ["*"]

permissions:
  contents: read

jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container:
      image: swift:6.3-bookworm
      # Some tests wait for orphaned processes to disappear, so the first process has to reap them.
      options: --init
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
      - run: apt-get update && apt-get install -y libedit-dev
      - run: swift run etch --nodes 1 -c 'put one uno' -c 'assert value(one) = uno'
      - run: swift test
      - if: github.ref_type == 'tag'
        run: |
          apt-get install -y dpkg-dev g++
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          .ci/package packages
      - if: github.ref_type == 'tag'
        uses: actions/upload-artifact@v6
        with:
          name: packages-${{ runner.arch }}
          path: packages
          if-no-files-found: error

  checks:
    runs-on: ubuntu-24.04
    container:
      image: swift:6.3-bookworm
      # The tests create network namespaces and mounts.
      options: --init --privileged
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
      - name: Provide pip
        run: |
          apt-get update && apt-get install -y python3-venv
          python3 -m venv "$RUNNER_TEMP/python" && echo "$RUNNER_TEMP/python/bin" >>"$GITHUB_PATH"
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run

  # The optimiser can crash on code that a debug build accepts.
  optimised:
    runs-on: ubuntu-24.04
    container:
      image: swift:6.3-bookworm
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
      - run: apt-get update && apt-get install -y libedit-dev
      - run: swift build -c release --product etch --static-swift-stdlib
      - run: .build/release/etch --nodes 3 -c 'put one uno' -c 'assert value(one) = uno'

  macos:
    strategy:
      fail-fast: false
      matrix:
        include:
          - runner: macos-26
          # Xcode 26.4, the first with Swift 6.3, needs macOS 26. So this job has Swift 6.2, the oldest that etch supports.
          - runner: macos-15
            test-options: --no-parallel
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
      - name: Select the newest Xcode 26, because the default may have an older Swift
        run: sudo xcode-select --switch "$(printf '%s\n' /Applications/Xcode_26*.app | sort -V | tail -n 1)"
      - run: swift run etch --nodes 1 -c 'put one uno' -c 'assert value(one) = uno'
      - run: swift test ${{ matrix.test-options }}
