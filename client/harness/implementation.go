package harness

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/input/setting"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/schema"
	"paxbank/client/support/escape"
	"paxbank/client/support/sandbox"
	"paxbank/internal/auth"
)

// Implementation selects the bank under test. It is one of three things: nodes that paxbank starts with Command, nodes
// that are already running (Attach), or a project that is operated through its own client program (Console).
type Implementation struct {
	// Command starts one node. Its arguments contain {id}, {listen} and {data}. It is empty if Attach is set.
	Command []string
	// WorkDir is the directory in which the nodes start. "" is the working directory.
	WorkDir string
	// Attach uses nodes that are already running, at the addresses of the topology.
	Attach bool
	// FaultCommand stops and starts attached nodes; see launch.Hosts. It may be empty.
	FaultCommand []string
	// Access has the client's certificate and control token. It may be nil. Nodes that paxbank starts also get a
	// generated control token.
	Access *auth.Access
	// Console, unless nil, describes the submission's own client program. That program then runs the test set, and the
	// callback Hooks.After cannot query the nodes.
	Console *transcript.Console
	// Name is the command as the user entered it. It is "" for the reference server.
	Name string
	// Source is the file that the command was read from, such as paxbank.yaml. It is "" if the command was given on
	// the command line.
	Source string
	// Schema decodes the messages between the nodes. If it is nil, paxbank knows only what the nodes say about them.
	Schema *schema.Schema
	// Listen says where the nodes listen, such as launch.ListenUnix. "" is the default of package launch.
	Listen string
	// Sandbox limits what the nodes may do. If it is nil, they have the rights of the user.
	Sandbox *sandbox.Policy
}

// isReferenceServer reports whether the nodes are the server of this repository, started by paxbank.
func (i *Implementation) isReferenceServer() bool { return i.Name == "" && !i.Attach }

// program returns the kind of the implementation, which gives the default rules.
func (i *Implementation) program() setting.Program {
	switch {
	case i.Console != nil:
		return setting.Console
	case i.isReferenceServer():
		return setting.Reference
	}
	return setting.Nodes
}

// OwnNetwork reports whether each sandboxed node has a network namespace of its own, with only a loopback interface.
func (i *Implementation) OwnNetwork() bool { return i.Listen == launch.ListenUnix || i.Console != nil }

// Containment describes in one line how the nodes are sandboxed.
func (i *Implementation) Containment() string {
	switch {
	case i.Attach:
		return "unknown: the nodes were started elsewhere"
	case i.Sandbox == nil:
		return "none: the nodes had the rights of the user who ran them"
	case i.Console != nil:
		return operator.ForConsole(i.Sandbox).Describe(i.OwnNetwork())
	}
	return i.Sandbox.Describe(i.OwnNetwork())
}

// Title names the implementation and where it was found, such as "./my-node (paxbank.yaml)".
func (i *Implementation) Title() string {
	source := " (" + cmp.Or(i.Source, "--node-cmd") + ")"
	switch {
	case i.Attach:
		return "running nodes (--attach)"
	case i.Console != nil:
		return strings.Join(withoutPlaceholders(strings.Fields(i.Name)), " ") + source // a line for a shell
	case len(i.Command) == 0:
		return "reference server"
	case i.isReferenceServer():
		title := "reference server (" + Relative(i.Command[0]) + ")"
		return setting.DescribeProgram(title, slices.Contains(i.Command, setting.EarlyRelease))
	}
	return escape.CommandLine(withoutPlaceholders(i.Command)) + source
}

// withoutPlaceholders returns a command without the arguments that every node gets: "./my-node --id {id} --fast"
// becomes "./my-node --fast".
func withoutPlaceholders(command []string) (kept []string) {
	for _, word := range Unplaced(command) {
		hasPlaceholder := strings.Contains(word, "{")
		if !hasPlaceholder {
			kept = append(kept, word)
			continue
		}

		// The word is dropped. In "--id {id}" the flag before it is dropped too, but not in "--fast --id={id}".
		last := len(kept) - 1
		followsFlag := last > 0 && strings.HasPrefix(kept[last], "-")
		isFlagItself := strings.HasPrefix(word, "-")
		if followsFlag && !isFlagItself {
			kept = kept[:last]
		}
	}

	return kept
}
