package testenv

import (
	"flag"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

// The build tags that ask for more than the quick suite.
const (
	systemTag = "system" // the tests marked System
	longTag   = "long"   // all tests
)

// Long marks a test that takes more than about a second. It runs with `-tags long`, or if -run names it.
func Long(t testing.TB) {
	t.Helper()
	if !currentRequest().includes(longTag) {
		t.Skip("long test: it runs with -tags long")
	}
}

// System marks a test of the machine's sandbox, or with programs besides Go. It runs like a Long one, and also with
// `-tags system`, by which CI tries it under another sandbox.
func System(t testing.TB) {
	t.Helper()
	if !currentRequest().includes(systemTag) {
		t.Skip("system test: it runs with -tags system or -tags long")
	}
}

// ShortenedAttr is the attribute of a test that has done less than the long suite asks for. By it, and by the skips,
// `make test-all` knows what a quick run has left to do.
const ShortenedAttr = "shortened"

// Quick reports whether the test should do only its share of the quick suite.
func Quick(t testing.TB) bool {
	if currentRequest().includes(longTag) {
		return false
	}
	t.Attr(ShortenedAttr, "true")
	return true
}

// Seeds returns how many seeds of a property to play: all, one in the quick suite, or a tenth with the race detector.
func Seeds[N int | uint64](t testing.TB, all N) N {
	switch {
	case Quick(t):
		return 1
	case buildSetting("-race") == "true":
		return max(all/10, 1)
	default:
		return all
	}
}

// Cases returns how many cases a property draws from its one seed: all, or a tenth in the quick suite.
func Cases(t testing.TB, all int) int {
	if Quick(t) {
		return max(all/10, 1)
	}
	return all
}

// request is what the command line of go test asks for.
type request struct {
	tags  []string
	named bool // it selects tests or benchmarks by name
	short bool
}

func (r request) includes(tag string) bool {
	asked := r.named || slices.Contains(r.tags, tag) || slices.Contains(r.tags, longTag)
	return asked && !r.short
}

func currentRequest() request {
	given := func(name string) bool { return flag.Lookup(name).Value.String() != "" }
	return request{tags: buildTags(), named: given("test.run") || given("test.bench"), short: testing.Short()}
}

// buildTags returns the tags of the test binary. With build constraints instead, each tag would compile the tests
// again, and linters would see only one side.
func buildTags() []string { return strings.Split(buildSetting("-tags"), ",") }

// buildSetting returns a flag with which the test binary was built, or "".
func buildSetting(key string) string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	for _, setting := range info.Settings {
		if setting.Key == key {
			return setting.Value
		}
	}
	return ""
}
