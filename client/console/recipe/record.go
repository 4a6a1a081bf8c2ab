package recipe

// Record is what a search has tried, and what it has come to. A class stores one for each project without a
// description, so that nobody has to wait for it.
type Record struct {
	// Project is a hash of what a recipe that works depends on. Machine is one of all else that a failure may.
	Project string `json:"project"`
	Machine string `json:"machine"`

	Tries []Try `json:"tries"`
	// Recipe works, or has met the obstacle.
	Recipe Recipe `json:"recipe"`
	Result Result `json:"result"`
	// Obstacle is the failure that most likely shows why nothing works, or "".
	Obstacle string `json:"obstacle,omitempty"`
	// Doubtful are the modules that the obstacle misses, and that were not installed.
	Doubtful []string `json:"doubtful,omitempty"`
}

// Try is one recipe that was tried.
type Try struct {
	Recipe Recipe `json:"recipe"`
	// Ending says in a sentence how it has ended.
	Ending string `json:"ending"`
}

// Result is the kind of a search's end.
type Result string

// The results.
const (
	Works       Result = "works"
	NoServers   Result = "no-servers"
	StartFails  Result = "start-fails"
	OverLimit   Result = "over-limit"
	LacksModule Result = "lacks-module"
	BuildFails  Result = "build-fails"
	NoDownload  Result = "no-download"
	NoProgram   Result = "no-program"
	Stopped     Result = "stopped"
)

// Prompts reports whether the recipe's client waits for input.
func (r Record) Prompts() bool { return r.Result == Works || r.Result == NoServers }

// Serves reports whether a new search would come to the same.
func (r Record) Serves(project, machine string) bool {
	return r.Project == project && r.Result != Stopped && (r.Result == Works || r.Machine == machine)
}

// explanations have the cause and the next step of each result.
var explanations = map[Result][2]string{
	Works:       {"it starts, and is ready to be described", "Describe it: Enter accepts the commands that paxbank has found."},
	NoServers:   {"its client starts, but no servers were seen", "Describe it, and correct the command of its servers."},
	StartFails:  {"no try has started it", "Describe it: that shows each try and the error, and asks for the commands."},
	OverLimit:   {"its programs need more than the sandbox allows", "Raise `limits.memory` in the suite, and grade it again."},
	LacksModule: {"it imports a package that it does not list", "Describe it: that asks whether the package may be installed."},
	BuildFails:  {"no try has built it", "Describe it: that shows the error, and asks for the build command."},
	NoDownload:  {"its build lacks downloads", "Grade it again with --fetch. If you have done so, describe it to see what is missing."},
	NoProgram:   {"no program was found in it", "Describe it: that lists its files, and asks for the commands."},
}

// Explain returns the cause of a result and the next step, or "" for both.
func (r Result) Explain() (cause, next string) { return explanations[r][0], explanations[r][1] }
