# Grades a class in the repository of the course: submissions/NAME/… and suite.yaml. Eight
# machines take a share each, and the last job puts the gradebook together. Copy this file to
# .github/workflows/class.yml, and compilers.yml to .github/actions/compilers/action.yml.
name: Class

on:
  workflow_dispatch:

permissions:
  contents: read

env:
  ARCHIVE: https://github.com/YOUR-COURSE/paxbank/releases/download/v1.0.0/paxbank-client_1.0.0_linux_amd64.tar.gz
  SHA256: CHECKSUM

jobs:
  grade:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      - name: Check out the class
        uses: actions/checkout@v7

      - name: Install paxbank
        run: |
          curl -fsSL --retry 3 "$ARCHIVE" -o paxbank.tar.gz
          echo "$SHA256  paxbank.tar.gz" | sha256sum --check --quiet
          mkdir -p paxbank && tar -xzf paxbank.tar.gz -C paxbank --strip-components=1

      # The runner's own are older than the starters need. Name the languages of your class.
      - name: Install the compilers
        uses: ./.github/actions/compilers
        with:
          languages: go python java node rust cpp

      - name: Prepare the sandbox
        if: ${{ runner.environment == 'github-hosted' }}
        run: |
          sudo apt-get update
          sudo apt-get install -y bubblewrap
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0

      # Exit code 2: some submissions need a look. class.html in the gradebook says which.
      - name: Grade a share
        env:
          SHARD: ${{ matrix.shard }}
        run: paxbank/paxbank grade submissions/* --suite suite.yaml --fetch --shard "$SHARD/8" || [ $? -eq 2 ]

      - name: Keep its grades
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: shard-${{ matrix.shard }}
          path: results/class/suite/shards

  gradebook:
    needs: grade
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - name: Check out the class
        uses: actions/checkout@v7

      - name: Install paxbank
        run: |
          curl -fsSL --retry 3 "$ARCHIVE" -o paxbank.tar.gz
          echo "$SHA256  paxbank.tar.gz" | sha256sum --check --quiet
          mkdir -p paxbank && tar -xzf paxbank.tar.gz -C paxbank --strip-components=1

      - name: Get all grades
        uses: actions/download-artifact@v8
        with:
          path: results/class/suite/shards
          merge-multiple: true

      # Exit code 2: some submissions have no grade yet. The gradebook says which.
      - name: Write the gradebook
        run: paxbank/paxbank grade merge --suite suite.yaml || [ $? -eq 2 ]

      - name: Keep the gradebook
        uses: actions/upload-artifact@v7
        with:
          name: gradebook
          path: results/class/suite
