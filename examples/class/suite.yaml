# A small course project. The fields are described in docs/reference/suites.md.
name: Bank project

# Submissions say in a paxbank.yaml of their own how they are built and started.
manifest: required

# The contract, put beside the submission's own files before it is built.
provide:
  proto/paxbank: ../../proto/paxbank

# Without a limit for a section or the submission, each set has its own.
limits:
  build: 3m
  bytes: 100MiB

sections:
  - name: Basics
    testset: tests/basics.csv
    points: 30
    randomise: true

  - name: Failures
    testset: tests/failures.csv
    points: 30
    visibility: after_due_date
    repeats: 3
    passes: majority
    randomise: true

  # Short selections. For real grades, leave out `sets` and ask for 50 schedules.
  - name: Midflight
    testset: ../../testsets/midflight.csv
    sets: 7-10
    points: 5

  # One test: luck decides in how many sets a race shows.
  - name: Traffic
    testset: ../../testsets/traffic.csv
    sets: 1
    one_test: true
    points: 5

  # Choose your own seed: students who know it can generate the same list.
  - name: Generated
    explore: {schedules: 5, seed: 2718, shrink_budget: 10s}
    points: 10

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
