package bench

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestPageHasAllPresets(t *testing.T) {
	want := ""
	for _, p := range presets {
		want += fmt.Sprintf("- `%s`: %s\n", p.name, p.what)
	}
	if page := testenv.ReadFile(t, "../../docs/reference/bench.md"); !strings.Contains(page, "\n\n"+want+"\n") {
		t.Errorf("docs/reference/bench.md lacks this list:\n%s", want)
	}
}
