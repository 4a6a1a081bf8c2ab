package sandbox

import (
	"strings"
	"testing"
)

// The line must not promise less of the network than programs get.
func TestDescribeSharedNetwork(t *testing.T) {
	for landlock, want := range map[bool]string{
		true:  "TCP only to ports 10000 to 13999 and those of a console description;",
		false: "TCP to all that the machine reaches;",
	} {
		if got := new(Policy).describe(ownUser, landlock, true); !strings.Contains(got, want) {
			t.Errorf("Landlock %t: %q lacks %q", landlock, got, want)
		}
	}
}
