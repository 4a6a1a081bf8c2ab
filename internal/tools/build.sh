#!/usr/bin/env bash
# Builds bin/paxbank and bin/paxbank-server, for make and run.sh.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
go=${GO:-go}

# need_go ends with one line unless Go is as new as go.mod asks, or can download a version that is.
need_go() {
	local wanted found minor
	wanted=$(sed -n 's/^go 1\.\([0-9]*\).*/\1/p' go.mod)
	found=$("$go" version 2>/dev/null || GOTOOLCHAIN=local "$go" version 2>/dev/null || true)
	if [[ $found =~ go1\.([0-9]+) ]]; then
		minor=${BASH_REMATCH[1]}
		[ "$minor" -lt "$wanted" ] || return 0
		found="this is Go 1.$minor"
	else
		found="none is in PATH"
	fi
	echo "paxbank needs Go 1.$wanted or newer, but $found: https://go.dev/dl" >&2
	exit 69
}

# show_progress reads the output of go build -v. It counts downloads and packages, and passes on all other lines.
show_progress() {
	local line modules=0 packages=0 shown=$SECONDS
	while IFS= read -r line; do
		case $line in
		'go: downloading '*) modules=$((modules + 1)) ;;
		*[[:space:]:]*) printf '%s\n' "$line" ;;
		*) packages=$((packages + 1)) ;;
		esac
		if [ $((SECONDS - shown)) -ge 10 ]; then
			shown=$SECONDS
			echo "  $SECONDS s: $modules modules downloaded, $packages packages compiled"
		fi
	done
}

need_go
# shellcheck source=internal/tools/env.sh
. internal/tools/env.sh

if [ -e bin/paxbank ]; then
	echo "building…" >&2
else
	echo "building… The first time takes a few minutes, for about 800 packages." >&2
fi

# Two of these may run at once, so each builds into a directory of its own and renames the finished programs, which also
# works while the old ones run. The copies let go build, which names a program after its folder, see that nothing has changed.
mkdir -p bin
build=$(mktemp -d bin/.build.XXXXXX)
trap 'rm -rf "$build"' EXIT
cp -p bin/paxbank "$build/client" 2>/dev/null || true
cp -p bin/paxbank-server "$build/server" 2>/dev/null || true
# With fewer collections the compiler needs a fifth less time.
GOGC=400 "$go" build -v -o "$build/" ./client ./server 2>&1 | show_progress >&2
mv -f "$build/client" bin/paxbank
mv -f "$build/server" bin/paxbank-server
