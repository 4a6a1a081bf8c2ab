package cli

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/cli/starter"
	"paxbank/client/judge/result"
	"paxbank/client/support/escape"
	"paxbank/client/support/invoked"
)

// initCommand is `client init`.
type initCommand struct {
	Dir  string `arg:"" optional:"" name:"dir" placeholder:"DIR" help:"Directory of the project. It must be empty or not exist yet."`
	Lang string `placeholder:"go|node|python|java" help:"Programming language of the project."`
}

func (c *initCommand) run(d *cli) (int, error) {
	example := fmt.Sprintf("%s init %s --lang %s", invoked.Command(), escape.CommandLine([]string{cmp.Or(c.Dir, "my-bank")}), starter.Languages[0].Name)
	var names []string
	for _, l := range starter.Languages {
		names = append(names, l.Name)
	}
	i := slices.Index(names, c.Lang)
	switch {
	case c.Dir == "":
		return result.ExitUsage, usage("name the directory of the new project, as in: %s", example)
	case c.Lang == "":
		return result.ExitUsage, usage("choose a language with --lang (%s), as in: %s", strings.Join(names, ", "), example)
	case i < 0:
		return result.ExitUsage, usage("--lang %s: there are projects in %s. docs/reference/protocol.md says what a bank in another language has to offer", c.Lang, strings.Join(names, ", "))
	}
	language := &starter.Languages[i]
	if err := language.CreateFor(c.Dir, programFrom(c.Dir)); err != nil {
		return result.ExitUsage, usage("%w", err)
	}
	_, err := fmt.Fprintf(d.stdout, `%s has a bank in %s. It earns its first points:

    cd %s
    %s run steps/1-one-node.csv

README.md describes its files, and steps/README.md says what to build next.
`, c.Dir, language.Title, escape.CommandLine([]string{c.Dir}), programFrom(c.Dir))
	for _, message := range language.Missing() {
		d.note("%s: %s", invoked.Name(), message)
	}
	return result.ExitPass, err
}

// programFrom returns the name of this program for a command line in another directory.
func programFrom(dir string) string {
	name := invoked.Command()
	if filepath.Base(name) == name {
		return name // found in PATH
	}
	program, err := filepath.Abs(name)
	if err != nil {
		return name
	}
	if dir, err = filepath.Abs(dir); err == nil {
		if relative, err := filepath.Rel(dir, program); err == nil && len(relative) < len(program) {
			program = relative
		}
	}
	return escape.CommandLine([]string{program})
}
