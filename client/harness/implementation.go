package harness

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/client/escape"
	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/reading/setting"
	"paxbank/client/launch"
	"paxbank/client/oracle"
	"paxbank/client/sandbox"
	"paxbank/client/schema"
	"paxbank/client/transcript"
	"paxbank/internal/auth"
)

// Implementation selects the nodes under test.
type Implementation struct {
	// Command is the program to start as a node. Its arguments contain {id}, {listen}
	// and {data}. It is empty if Attach is set.
	Command []string
	// WorkDir is the directory in which they start; "" is the working directory.
	WorkDir string
	// Attach uses nodes that are already running, at the addresses of the topology.
	Attach bool
	// FaultCommand stops and starts these; see launch.Hosts. It may be empty.
	FaultCommand []string
	// Access has the client's certificate and control token. It may be nil. Nodes that
	// are started here also get a generated control token.
	Access *auth.Access
	// Console, when set, is the console of the submission, which runs the test set in place of
	// nodes that this program starts. The hook After gets no runner then.
	Console *transcript.Console
	// Name is the command as the user entered it, or "" for the server of this
	// repository.
	Name string
	// Source is the file that the command was read from, such as paxbank.yaml. It is empty
	// if the command was given on the command line.
	Source string
	// Schema knows the messages between the nodes; nil: only what the nodes say about them.
	Schema *schema.Schema
	// Listen and Sandbox are those of launch.Config.
	Listen  string
	Sandbox *sandbox.Policy
}

// SemanticsFor returns the semantics of package oracle for an implementation: the first of
// given that is not empty, which are the settings of the user, the most specific first.
// Otherwise it is strict for the server of this repository, and course for all other nodes.
func SemanticsFor(i *Implementation, given ...string) string {
	own := oracle.Course
	if i.Name == "" && !i.Attach {
		own = oracle.Strict
	}
	return cmp.Or(append(given, own)...)
}

// OwnNetwork reports whether each sandboxed node has a network namespace of its own,
// with a loopback only.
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
	switch {
	case i.Attach:
		return "running nodes (--attach)"
	case i.Console != nil:
		return i.titleOf(strings.Fields(i.Name))
	case len(i.Command) == 0:
		return "reference server"
	case i.Name == "":
		return setting.Program("reference server ("+Relative(i.Command[0])+")", slices.Contains(i.Command, setting.EarlyRelease))
	}
	return i.titleOf(i.Command)
}

func (i *Implementation) titleOf(command []string) string {
	source := cmp.Or(i.Source, "--node-cmd")
	// Without the arguments that every node gets, such as --id {id}.
	var words []string
	for _, w := range Unplaced(command) {
		if !strings.Contains(w, "{") {
			words = append(words, w)
		} else if n := len(words) - 1; n > 0 && strings.HasPrefix(words[n], "-") && !strings.HasPrefix(w, "-") {
			words = words[:n]
		}
	}
	return escape.CommandLine(words) + " (" + source + ")"
}
