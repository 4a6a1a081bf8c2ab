package main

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

var update = flag.Bool("update", false, "rewrite docs/cli.md")

const (
	referencePage = "../docs/cli.md"
	// serverHeading starts the part that a test of the server checks.
	serverHeading = "\n## server\n"
)

// TestReference checks that docs/cli.md has all commands and flags. With -update it
// writes the page.
func TestReference(t *testing.T) {
	parser, err := newParser(&commandLine{}, "bin/client", io.Discard, io.Discard, func() {})
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(referencePage)
	if err != nil {
		t.Fatal(err)
	}
	_, server, found := strings.Cut(string(page), serverHeading)
	if !found {
		t.Fatalf("%s has no heading for the server", referencePage)
	}
	want := reference(parser.Model.Node) + serverHeading + server
	if *update {
		if err := os.WriteFile(referencePage, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if string(page) != want {
		t.Errorf("%s is out of date, run go test ./client -run TestReference -update", referencePage)
	}
}

// shared is how many commands must have the same flag with the same text for it to be
// listed once.
const shared = 2

func reference(client *kong.Node) string {
	var b strings.Builder
	b.WriteString("# Commands\n\nAll commands and flags of both programs. This page is generated from them; `--help` prints the same.\n\n")
	var children []*kong.Node
	for _, g := range commandGroups {
		for _, name := range g.commands {
			children = append(children, commandNamed(client, name))
		}
	}
	commands := map[string][]string{} // by row
	for _, c := range children {
		fmt.Fprintf(&b, "[`client %s`](#client-%s) · ", c.Name, c.Name)
		for _, f := range c.Flags {
			commands[row(f)] = append(commands[row(f)], c.Name)
		}
	}
	b.WriteString("[shared flags](#shared-flags) · [`server`](#server) · [exit codes](#exit-codes)\n")
	var common []string
	for _, c := range children {
		fmt.Fprintf(&b, "\n## client %s\n\n    client %s", c.Name, c.Name)
		for _, a := range c.Positional {
			fmt.Fprintf(&b, " %s", a.Summary())
		}
		fmt.Fprintf(&b, "\n\n%s\n\n", c.Help)
		for _, e := range examples[c.Name] {
			fmt.Fprintf(&b, "    bin/client %s  # %s\n", e.args, e.what)
		}
		b.WriteString("\n| flag | |\n|---|---|\n")
		var also []string
		for _, f := range c.Flags {
			switch r := row(f); {
			case f.Hidden || f.Name == "help":
			case len(commands[r]) < shared:
				b.WriteString(r)
			default:
				also = append(also, "`--"+f.Name+"`")
				if !slices.Contains(common, r) {
					common = append(common, r)
				}
			}
		}
		if also != nil {
			fmt.Fprintf(&b, "| [shared](#shared-flags) | %s |\n", strings.Join(also, " "))
		}
	}
	fmt.Fprintf(&b, "\n## shared flags\n\n| flag | |\n|---|---|\n%s", strings.Join(common, ""))
	b.WriteString(`
## exit codes

| client | |
|---|---|
| 0 | pass; help was asked for |
| 1 | something failed |
| 2 | something is unknown |
| 64 | bad usage or input; nothing was started |
| 69 | nodes could not be built, started, reached or sandboxed |
| 70 | an error of the client itself |
| 130 | interrupted. The first Ctrl-C stops the nodes and writes the results so far; the second one exits immediately |
`)
	return b.String()
}

// row formats a flag as a row of a table.
func row(f *kong.Flag) string {
	text, name := f.Help, f.String()
	if f.Default != "" && !strings.Contains(text, "efault") && !f.IsBool() {
		text += " Default: " + f.Default + "."
	}
	if f.Short != 0 {
		name = strings.Replace(name, fmt.Sprintf("-%c, ", f.Short), "", 1)
	}
	if f.Enum != "" {
		name = "--" + f.Name + "=" + strings.ReplaceAll(strings.Trim(f.Enum, ","), ",", "|")
	}
	escape := strings.NewReplacer("|", `\|`, "\n", " ")
	return fmt.Sprintf("| `%s` | %s |\n", escape.Replace(name), escape.Replace(text))
}
