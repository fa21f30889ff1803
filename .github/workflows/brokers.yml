name: Compare with new broker versions
on:
  schedule:
    - cron: "17 3 1 * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  compare:
    runs-on: ubuntu-latest
    # The tasks install their tools when they run as root on Debian.
    container: rust:1.95-bookworm
    steps:
      - uses: actions/checkout@v6
      - run: cargo xtask matrix --new
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: version-tables
          path: crates/*/releases.tsv
