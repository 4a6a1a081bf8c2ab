#!/usr/bin/env bash
# Builds paxbank and the server and runs test sets: ./run.sh [ARGS of paxbank run].
# Without a test set among ARGS it runs testsets/course.csv. It works from any
# directory; file names in ARGS are relative to that directory. Without ARGS it
# runs one set at a time, so that no set slows another down.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

bash "$here/internal/tools/build.sh"

if [ "$PWD" != "$here" ]; then
	export PAXBANK_RESULTS="${PAXBANK_RESULTS:-$here/results}"
	export PAXBANK_TESTSET="${PAXBANK_TESTSET:-$here/testsets/course.csv}"
else
	export PAXBANK_TESTSET="${PAXBANK_TESTSET:-testsets/course.csv}"
fi
# Sets that share the machine with other copies of the bank seem slower than they are.
if [ $# -eq 0 ]; then
	set -- --no-overlap
fi
exec "$here/bin/paxbank" run "$@"
