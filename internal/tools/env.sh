# shellcheck shell=sh
# The settings of every build by make, run.sh and CI. Go compiles all packages again for other settings, so source this
# file before you call go yourself.

# With -trimpath the build cache serves a source in any directory, such as that of an earlier release.
# The server does not compress with zstd. Without the tag, a build with cgo compiles its C sources all the same.
# Only a debugger reads DWARF; stack traces and profiles do not. Your own GOFLAGS come last, so they can bring it back.
case " ${GOFLAGS:-} " in
*" -trimpath -tags=pebblegozstd -gcflags=all=-dwarf=false "*) ;;
*) GOFLAGS="-trimpath -tags=pebblegozstd -gcflags=all=-dwarf=false $(${GO:-go} env GOFLAGS 2>/dev/null || true)" ;;
esac
export GOFLAGS

# As in the releases and the container image. Only the race detector needs a C compiler.
export CGO_ENABLED="${CGO_ENABLED:-0}"
