package sandbox

import (
	"path/filepath"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestAdviceNamesAppArmorOnlyWhereItRestricts(t *testing.T) {
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{"on": "1\n", "off": "0\n"})
	for file, restricts := range map[string]bool{"on": true, "off": false, "none": false} {
		advice := namespaceAdvice(filepath.Join(dir, file))
		if strings.Contains(advice, "userns=0") != restricts || strings.Contains(advice, "as root") == restricts {
			t.Errorf("%s: %s", file, advice)
		}
	}
}
