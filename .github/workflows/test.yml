name: Test
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
env:
  CARGO_INCREMENTAL: 0
jobs:
  lint:
    runs-on: ubuntu-latest
    # The tasks install their tools when they run as root on Debian.
    container: rust:1.95-bookworm
    steps:
      - uses: actions/checkout@v6
      # Debian's Go is too old for sarama.
      - uses: actions/setup-go@v6
        with:
          go-version-file: tests/brokers/live/kafka/readers/go.mod
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: cargo xtask lint
  test:
    runs-on: ubuntu-latest
    container: rust:1.95-bookworm
    env:
      EVERY: 1 # all cases instead of a sample
    steps:
      - uses: actions/checkout@v6
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: cargo xtask test
