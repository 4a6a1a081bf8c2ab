#!/usr/bin/env bash
# Builds paxbank and the server and runs test sets: ./run.sh [ARGS of paxbank run].
# Without a test set among ARGS it runs testsets/course.csv. It works from any
# directory; file names in ARGS are relative to that directory.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

echo "building…" >&2
# Two of these may run at once, so each builds into a directory of its own and
# renames the finished programs, which also works while the old ones run. The
# copies let go build see that nothing has changed.
mkdir -p "$here/bin"
build=$(mktemp -d "$here/bin/.build.XXXXXX")
trap 'rm -rf "$build"' EXIT
cp -p "$here/bin/client" "$here/bin/server" "$build/" 2>/dev/null || true
# The tag spares compiling the C sources of zstd, which the server does not use.
(cd "$here" && go build -tags=pebblegozstd -o "$build/" ./client ./server)
mv -f "$build/client" "$here/bin/client"
mv -f "$build/server" "$here/bin/server"
ln -s client "$build/paxbank"
ln -s server "$build/paxbank-server"
mv -f "$build/paxbank" "$build/paxbank-server" "$here/bin/"
rm -rf "$build"
trap - EXIT

if [ "$PWD" != "$here" ]; then
	export PAXBANK_RESULTS="${PAXBANK_RESULTS:-$here/results}"
	export PAXBANK_TESTSET="${PAXBANK_TESTSET:-$here/testsets/course.csv}"
else
	export PAXBANK_TESTSET="${PAXBANK_TESTSET:-testsets/course.csv}"
fi
exec "$here/bin/paxbank" run "$@"
