// Package seeded runs property tests that draw the same cases every time. RAPID_SEED=0 or -rapid.seed=0 draws new ones.
package seeded

import (
	"cmp"
	"flag"
	"os"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"paxbank/internal/testenv"
)

// quickCases is how many cases the quick suite draws from the seed. The long one has rapid's 100.
const quickCases = "10"

func init() { set("rapid.seed", cmp.Or(os.Getenv("RAPID_SEED"), "1")) }

var drawFewCases = sync.OnceFunc(func() { set("rapid.checks", quickCases) })

// Check is rapid.Check.
func Check(t *testing.T, property func(*rapid.T)) {
	t.Helper()
	if testenv.Quick(t) {
		drawFewCases()
	}
	rapid.Check(t, property)
}

func set(name, value string) {
	if err := flag.Set(name, value); err != nil {
		panic(err)
	}
}
