package internal_test

import (
	"strings"
	"testing"

	"golang.org/x/mod/semver"

	"paxbank/internal/testenv"
	"paxbank/internal/version"
)

func TestVersionsRiseAndAreInTheChangelog(t *testing.T) {
	changelog := testenv.ReadFile(t, testenv.ModuleRoot(t), "CHANGELOG.md")
	before := "0.0.0"
	for _, number := range append(testenv.Releases(t), version.Number) {
		if semver.Compare("v"+before, "v"+number) >= 0 {
			t.Errorf("%s follows %s", number, before)
		}
		if !strings.Contains(changelog, "\n## "+number+"\n") {
			t.Errorf("the changelog has no section %s", number)
		}
		before = number
	}
}
