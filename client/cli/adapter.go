package cli

import (
	"paxbank/adapter"
	"paxbank/client/judge/result"
)

// adapterCommand is `client adapter`.
type adapterCommand struct {
	ID      string   `name:"id" required:"" placeholder:"{id}" help:"Which node of the bank this is."`
	Listen  string   `required:"" placeholder:"{listen}" help:"Address to serve on."`
	Data    string   `required:"" placeholder:"{data}" help:"Directory for the node's files."`
	Program []string `arg:"" passthrough:"" placeholder:"PROGRAM" help:"Program with its arguments."`
}

// run serves one node until it is stopped.
func (c *adapterCommand) run(*cli) (int, error) {
	if err := adapter.Serve(&adapter.Program{Command: c.Program}, c.ID, c.Listen, c.Data); err != nil {
		return result.ExitNodes, &exitError{result.ExitNodes, err}
	}
	return result.ExitPass, nil
}
