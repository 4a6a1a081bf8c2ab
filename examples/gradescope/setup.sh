#!/usr/bin/env bash
# Gradescope runs this as root when it builds the image, with the bundle unpacked in
# /autograder/source. It needs no network, and says which compilers are missing.
set -euo pipefail

root=${AUTOGRADER_ROOT:-/autograder}
# Where Go goes when the bundle brings it, as <tools>/go. The Dockerfile fills <tools>/compilers.
tools=${AUTOGRADER_TOOLS:-/usr/local}
source=$root/source
PATH=$tools/go/bin:$PATH
for bin in "$tools"/compilers/*/bin; do [ ! -d "$bin" ] || PATH=$bin:$PATH; done

# shellcheck disable=SC1091 # written when the bundle is made
. "$source/bundle.env"
read -ra flags <<<"${AUTOGRADER_FLAGS:-}"
grade=("$source/paxbank" grade --suite "$source/$SUITE" --sandbox "$SANDBOX" "${flags[@]}")

say() { printf 'setup: %s\n' "$*"; }

chmod 755 "$source/paxbank" "$source/run_autograder"
chmod go= "$source"
cp "$source/run_autograder" "$root/run_autograder"

if ! command -v go >/dev/null && [ -f "$source/go.tar.gz" ]; then
	say "unpacking the bundle's Go into $tools"
	mkdir -p "$tools"
	tar -C "$tools" -xzf "$source/go.tar.gz"
fi
advice="make gradescope GO_TARBALL=go$GO_VERSION.….linux-amd64.tar.gz, or choose a base image that has one."
if command -v go >/dev/null; then
	version=$(GOTOOLCHAIN=local go env GOVERSION)
	say "Go: $version"
	if ! [[ $version =~ go1\.([0-9]+) ]] || ((BASH_REMATCH[1] < ${GO_VERSION#1.})); then
		say "the starter needs Go $GO_VERSION or newer. Remove this one from the image, and pack the bundle with"
		say "$advice"
		exit 1
	fi
else
	say "MISSING: no Go compiler. Submissions in Go will not build. Pack the bundle with"
	say "MISSING: $advice"
fi

# Compiled now, the packages of others need not be compiled for every submission.
mkdir -p "$source/gocache"
if ! "$FETCH" && command -v go >/dev/null && [ -d "$source/warm" ]; then
	say "compiling ahead"
	if (
		cd "$source/warm"
		export GOCACHE=$source/gocache GOMODCACHE=$source/gomodcache GOPROXY=file://$source/modules
		export GOSUMDB=off GOTOOLCHAIN=local GOFLAGS='-trimpath -modcacherw'
		xargs go build <packages
	); then
		say "compiled ahead: $(du -sm "$source/gocache" | cut -f1) MiB"
	else
		say "WARNING: compiling ahead failed; see above. Submissions in Go take longer to build, or do not."
	fi
	rm -rf "$source/gomodcache"
fi
if command -v node >/dev/null; then
	say "Node.js: $(node --version)"
else
	say "MISSING: no Node.js. Submissions in JavaScript will not start."
fi

# An image in which nobody would be graded must not be built.
status=0
"${grade[@]}" --check || status=$?
if [ "$status" = 2 ]; then
	say "an expected file has a wrong row; see above. Correct it, and pack the bundle again."
	exit 1
elif [ "$status" != 0 ]; then
	say "grading would fail in this container; see above."
	[ "$SANDBOX" = permissions ] || say "For a kernel without Landlock, pack the bundle with: make gradescope SANDBOX=permissions"
	exit 1
fi
if "$FETCH" && [ -d "$source/warm" ]; then
	say "fetching and compiling the usual Go modules ahead"
	{ echo "package warm" && sed 's/..*/import _ "&"/' "$source/warm/packages"; } >"$source/warm/imports.go"
	"${grade[@]}" "$source/warm" --fetch-only --dependencies "$root/dependencies" --results "$source/fetched"
fi
say "the grader is ready"
