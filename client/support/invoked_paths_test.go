package support_test

import (
	"path/filepath"
	"slices"
	"testing"

	"paxbank/client/support/invoked"
)

func TestACommandFromHereKeepsThePathsThatItNeeds(t *testing.T) {
	here := t.TempDir()
	t.Chdir(here)
	command := func(dir string) []string {
		in := dir + string(filepath.Separator)
		outside := here + "2" + string(filepath.Separator)
		return []string{"--node-cmd", in + `bank "` + in + `my node.py" --conf=` + in + "c.yaml " + outside + "lib.jar /opt/jdk/java"}
	}
	if got := invoked.FromHere(command(here)); !slices.Equal(got, command(".")) {
		t.Errorf("got %q, want %q", got, command("."))
	}
}
