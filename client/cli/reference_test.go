package cli

import (
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

var update = flag.Bool("update", false, "rewrite the client's docs/reference/cli*.md")

// TestReference checks that docs/reference/cli.md and the pages of the command groups have all
// commands and flags. With -update it writes them.
func TestReference(t *testing.T) {
	parser, err := newParser(&commandLine{}, "paxbank", io.Discard, io.Discard, func() {})
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range reference(parser.Model.Node) {
		path := "../../docs/reference/" + name
		if *update {
			if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		} else if page, err := os.ReadFile(path); err != nil || string(page) != want {
			t.Errorf("%s is out of date, run go test ./client/cli -run TestReference -update", path)
		}
	}
}

const flagHeader = "\n| flag | meaning |\n|---|---|\n"

// reference returns the pages by name: cli.md, and one for each group of commands, named
// after the first word of its title.
func reference(client *kong.Node) map[string]string {
	pages := map[string]string{}
	shared := sharedRows(client)
	index := referenceIntro
	for _, g := range commandGroups {
		title := strings.ToLower(g.title)
		page := "cli-" + strings.Fields(title)[0] + ".md"
		pages[page] = "# Commands to " + title + "\n\nGenerated from `--help`. [Commands](cli.md) has the shared flags and the exit codes.\n"
		for _, name := range g.commands {
			c := commandNamed(client, name)
			index += fmt.Sprintf("| [`%s`](%s#paxbank-%s) | %s |\n", name, page, name, c.Help)
			pages[page] += commandSection(c, shared)
		}
	}
	pages["cli.md"] = index + "\n## Shared flags\n" + flagHeader + strings.Join(shared, "") + exitCodeSection
	return pages
}

// sharedRows returns the flags that several commands have with the same text. A name with several such texts is left
// to its commands, so that a shared flag has one meaning.
func sharedRows(client *kong.Node) (rows []string) {
	count, sharedTexts, nameOf := map[string]int{}, map[string]int{}, map[string]string{}
	for _, c := range client.Children {
		for _, f := range c.Flags {
			if f.Hidden {
				continue
			}
			r := row(f)
			if count[r]++; count[r] == 1 {
				rows, nameOf[r] = append(rows, r), f.Name
			} else if count[r] == 2 {
				sharedTexts[f.Name]++
			}
		}
	}
	return slices.DeleteFunc(rows, func(r string) bool { return count[r] == 1 || sharedTexts[nameOf[r]] > 1 })
}

// commandSection describes a command. It only names the shared flags.
func commandSection(c *kong.Node, shared []string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n## paxbank %s\n\n    paxbank %s", c.Name, c.Name)
	for _, a := range c.Positional {
		fmt.Fprintf(&b, " %s", a.Summary())
	}
	fmt.Fprintf(&b, "\n\n%s\n\n", c.Help)
	for _, e := range examples[c.Name] {
		fmt.Fprintf(&b, "    # %s\n    paxbank %s\n", e.what, e.args)
	}
	var rows, also []string
	for _, f := range c.Flags {
		switch r := row(f); {
		case f.Hidden:
		case slices.Contains(shared, r):
			also = append(also, "`--"+f.Name+"`")
		default:
			rows = append(rows, r)
		}
	}
	if also != nil {
		rows = append(rows, "| [shared](cli.md#shared-flags) | "+strings.Join(also, " ")+" |\n")
	}
	if rows != nil {
		b.WriteString(flagHeader + strings.Join(rows, ""))
	}
	return b.String()
}

const referenceIntro = "# Commands\n\n" +
	"`paxbank COMMAND -h` shows examples and the usual flags. `paxbank help COMMAND` shows all flags, and these pages are generated from it. " +
	"The reference server has [its own flags](cli-server.md).\n\n" +
	"`make` builds the program as `bin/paxbank`. The build and the release archive also have it under the name `client`.\n\n" +
	"| command | purpose |\n|---|---|\n"

const exitCodeSection = `
## Exit codes

| code | meaning |
|---|---|
| 0 | pass; help was asked for |
| 1 | something failed |
| 2 | something is unknown |
| 64 | bad usage or input; nothing was started |
| 69 | nodes could not be built, started, reached or sandboxed |
| 70 | an error of paxbank itself, or a full disk |
| 130 | interrupted. The first Ctrl-C stops the nodes and writes the results so far; the second one exits immediately |
`

// row formats a flag as a row of a table.
func row(f *kong.Flag) string {
	text, name := f.Help, f.String()
	if f.Default != "" && !strings.Contains(text, "efault") && !f.IsBool() {
		text += " Default: " + f.Default + "."
	}
	if f.Tag.Negatable != "" {
		name += ", --no-" + f.Name
	}
	if f.Enum != "" {
		name = "--" + f.Name + "=" + strings.ReplaceAll(strings.Trim(f.Enum, ","), ",", "|")
	}
	escape := strings.NewReplacer("|", `\|`, "\n", " ")
	return fmt.Sprintf("| `%s` | %s |\n", escape.Replace(name), escape.Replace(text))
}
