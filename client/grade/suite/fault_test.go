package suite

import (
	"path/filepath"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestSectionGetsTheFaultThatItsTestSetNeeds(t *testing.T) {
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{
		"disk.csv": "1,(1),\n", "disk.course.yaml": "fault: kill\n", "plain.csv": "1,(1),\n",
		"suite.yaml":  "course: sbu-2025-3\nsections: [{testset: disk.csv}, {testset: plain.csv}]\n",
		"paused.yaml": "sections: [{testset: disk.csv, fault: pause}]\n",
	})
	s, err := Read(filepath.Join(dir, "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Sections[0].Fault + " " + s.Sections[1].Fault; got != "kill pause" {
		t.Errorf("the sections have the faults %s", got)
	}
	if _, err := Read(filepath.Join(dir, "paused.yaml")); err == nil || !strings.Contains(err.Error(), "needs `fault: kill`") {
		t.Errorf("a section that contradicts its test set: %v", err)
	}
}

func TestTrafficHasTimeForASlowBank(t *testing.T) {
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{
		"t.csv":      "Traffic Sets,Seed,Restarts\n2,1,no\n",
		"suite.yaml": "course: sbu-2025-1\nsections: [{testset: t.csv, randomise: true}, {name: b, testset: t.csv, limit: 1m}]\n",
	})
	s, err := Read(filepath.Join(dir, "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if usual, given := s.Sections[0].Limit, s.Sections[1].Limit; usual.Minutes() != 9 || given.Minutes() != 1 {
		t.Errorf("the limits are %s and %s", usual, given)
	}
}
