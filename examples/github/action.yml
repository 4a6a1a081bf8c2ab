# Tests the bank of a repository with the released client. Copy this file to
# .github/actions/paxbank/action.yml, and use it as bank.yml does.
name: paxbank
description: Runs test sets on a distributed bank, and says what went wrong

inputs:
  archive:
    description: URL of the released client for the runner's system (paxbank-client_…_linux_amd64.tar.gz)
    required: true
  sha256:
    description: Its line in the release's SHA256SUMS, or only the checksum
    required: true
  testsets:
    description: Test sets, separated by blanks. They are files of the repository or, if it has none of the name, of the release
    default: testsets/course.csv
  arguments:
    description: More arguments of paxbank run, such as --node-cmd for a repository without paxbank.yaml
    default: --deadline 10s

outputs:
  verdict:
    description: pass, fail or unknown
    value: ${{ steps.run.outputs.verdict }}
  points:
    description: Points that the bank got
    value: ${{ steps.run.outputs.points }}
  max-points:
    description: Points that it could get
    value: ${{ steps.run.outputs.max-points }}

runs:
  using: composite
  steps:
    - name: Install the client
      shell: bash
      env:
        ARCHIVE: ${{ inputs.archive }}
        SHA256: ${{ inputs.sha256 }}
      run: |
        mkdir -p "$RUNNER_TEMP/paxbank"
        cd "$RUNNER_TEMP/paxbank"
        curl -fsSL --retry 3 "$ARCHIVE" -o client.tar.gz
        echo "${SHA256%% *}  client.tar.gz" | sha256sum --check --quiet
        tar -xzf client.tar.gz --strip-components=1

    # Ubuntu's runners lack it, and do not let it make namespaces.
    - name: Prepare the sandbox
      if: ${{ runner.environment == 'github-hosted' }}
      shell: bash
      run: |
        sudo apt-get update
        sudo apt-get install -y bubblewrap
        sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0

    # In GitHub Actions the client also writes annotations for the lines of the test set that
    # went wrong, a summary of the step, and these outputs.
    - name: Run the test sets
      id: run
      shell: bash
      env:
        TESTSETS: ${{ inputs.testsets }}
        ARGUMENTS: ${{ inputs.arguments }}
      run: |
        testsets=()
        for testset in $TESTSETS; do
          [ -e "$testset" ] || testset=$RUNNER_TEMP/paxbank/$testset
          testsets+=("$testset")
        done
        eval "arguments=($ARGUMENTS)"
        "$RUNNER_TEMP/paxbank/paxbank" run "${testsets[@]}" --sandbox auto --results graded "${arguments[@]}"
