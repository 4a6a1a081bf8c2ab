package cli

import (
	"fmt"
	"io"
	"strings"

	"github.com/posener/complete"
	"github.com/willabides/kongplete"

	"paxbank/client/judge/result"
	"paxbank/client/support/invoked"
)

// completionCommand is `paxbank completion`.
type completionCommand struct {
	Shell string `arg:"" enum:"bash,zsh,fish" name:"shell" help:"bash, zsh or fish."`
}

// completeCommand is the first argument with which a shell asks for the words that may follow. The
// line so far is in COMP_LINE.
const completeCommand = "__complete"

// completionScripts make each shell ask the program. Where it proposes nothing, the shell offers files.
var completionScripts = map[string]string{
	"bash": "complete -o default -C 'NAME __complete' NAME\n",
	"zsh": `(( $+functions[compdef] )) || { autoload -Uz compinit && compinit }
autoload -Uz bashcompinit && bashcompinit
complete -o default -C 'NAME __complete' NAME
`,
	"fish": "complete -c NAME -a '(COMP_LINE=(commandline -cp) NAME __complete)'\n",
}

func (c *completionCommand) run(d *cli) (int, error) {
	script := strings.ReplaceAll(completionScripts[c.Shell], "NAME", invoked.Name())
	_, err := io.WriteString(d.stdout, script)
	return result.ExitPass, err
}

// completeLine prints the commands, flags and values that may follow in COMP_LINE.
func completeLine(stdout io.Writer) error {
	parser, err := newParser(&commandLine{}, invoked.Command(), stdout, io.Discard, func() {})
	if err != nil {
		return err
	}
	tree, err := kongplete.Command(parser)
	if err != nil {
		return fmt.Errorf("completion: %w", err)
	}
	help := complete.Command{Sub: complete.Commands{}}
	for name := range tree.Sub {
		help.Sub[name] = complete.Command{}
	}
	tree.Sub["help"] = help
	c := complete.New(parser.Model.Name, tree)
	c.Out = stdout
	c.Complete()
	return nil
}
