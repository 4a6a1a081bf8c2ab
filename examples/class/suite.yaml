# A small course project. The fields are described in docs/suites.md.
name: Bank project

# Submissions say in a paxbank.yaml of their own how they are built and started.
manifest: required

# The contract, put beside the submission's own files before it is built.
provide:
  proto/paxbank: ../../proto/paxbank

limits:
  build: 3m
  submission: 15m
  bytes: 100MiB

sections:
  - name: Basics
    testset: tests/basics.csv
    points: 40
    randomise: true

  - name: Failures
    testset: tests/failures.csv
    points: 40
    visibility: after_due_date
    repeats: 3
    passes: majority
    randomise: true

  - name: Speed
    testset: tests/speed.csv
    points: 10
    repeats: 3
    limit: 1m
    performance:
      - {measure: throughput, want: ">=200", points: 5}
      - {measure: p99, kind: cross, want: "<=1s", points: 5}

leaderboard:
  section: Speed
