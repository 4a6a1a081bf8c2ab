package cli

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestPageHasAllCommands(t *testing.T) {
	parser, err := newParser(&commandLine{}, "paxbank", io.Discard, io.Discard, func() {})
	if err != nil {
		t.Fatal(err)
	}
	want := ""
	for _, group := range commandGroups {
		for _, name := range group.commands {
			want += fmt.Sprintf("- `%s`: %s\n", name, commandNamed(parser.Model.Node, name).Help)
		}
	}
	if page := testenv.ReadFile(t, "../../docs/reference/cli.md"); !strings.Contains(page, "\n\n"+want+"\n") {
		t.Errorf("docs/reference/cli.md lacks this list:\n%s", want)
	}
}
