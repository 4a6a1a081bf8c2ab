package arch

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestNoCodeReadsOurMessages(t *testing.T) {
	var m messages
	isProduct := func(p *pkg) bool {
		return !strings.HasPrefix(p.local(), "internal/") && !strings.HasSuffix(p.local(), "test")
	}
	sources(t, isProduct, func(_ *pkg, name string, src []byte) {
		if err := m.add(filepath.ToSlash(name), src); err != nil {
			t.Fatal(err)
		}
	})
	report(t, m.check())
}

func TestCodeThatReadsAMessageIsFound(t *testing.T) {
	const writer = `package p; var err = errors.New("the disk was full")`
	for expression, isFound := range map[string]bool{
		`strings.HasPrefix(text, "the disk")`:      true,
		`bytes.Contains(text, []byte("was full"))`: true,
		`regexp.MustCompile("^(.*) was full$")`:    true,
		`text != "the disk was full"`:              true,
		`strings.Contains(text, "no space left")`:  false,
		`strings.Contains("the disk", text)`:       false,
		`strings.HasPrefix(text, diskWasFull)`:     false,
	} {
		var m messages
		for name, src := range map[string]string{"writer.go": writer, "reader.go": "package p; var _ = " + expression} {
			if err := m.add(name, []byte(src)); err != nil {
				t.Fatal(err)
			}
		}
		if findings := m.check(); (findings != nil) != isFound {
			t.Errorf("%s: findings %q", expression, findings)
		}
	}
}
