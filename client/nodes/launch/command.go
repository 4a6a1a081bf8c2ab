package launch

import (
	"fmt"
	"strings"

	"paxbank/client/support/shell"
)

// ParseCommand splits a --node-cmd and checks its placeholders and that its program
// exists.
func ParseCommand(line string) ([]string, error) {
	words, err := shell.Argv(line)
	if err != nil {
		return nil, fmt.Errorf("--node-cmd: %w", err)
	}
	for _, placeholder := range []string{"{id}", "{listen}", "{data}"} {
		if !strings.Contains(line, placeholder) {
			return nil, fmt.Errorf(`--node-cmd: %s is missing; a node needs its id, its address and its data directory: "CMD --id {id} --listen {listen} --data {data}"`, placeholder)
		}
	}
	if err := shell.LookUp(words); err != nil {
		return nil, fmt.Errorf("--node-cmd: %w", err)
	}
	return words, nil
}
