package diff

import "paxbank/client/judge/result"

// Comparison is the content of diff.json: the results of two implementations for the
// same test set.
type Comparison struct {
	Schema  string       `json:"schema"` // comparisonSchema
	TestSet string       `json:"testset"`
	Order   string       `json:"order"`
	Fault   string       `json:"fault"`
	A       comparedSide `json:"a"`
	B       comparedSide `json:"b"`
	// Classes counts the differences by class, Causes their distinct causes.
	Classes     map[Class]int `json:"classes"`
	Causes      map[Class]int `json:"causes"`
	Interrupted bool          `json:"interrupted,omitempty"`
	Sets        []comparedSet `json:"sets"`
	// Notes are the messages about two stored runs and their expected files.
	Notes []string `json:"notes,omitempty"`

	// mayLackSets says that a stored run has ended before its last set.
	mayLackSets bool
}

// comparisonSchema is the version of diff.json. Fields may be added within a version; a
// change of meaning needs a new one.
const comparisonSchema = "paxbank.diff/1"

type comparedSide struct {
	Name string `json:"name"` // the command or file as given, or "our server"
	// Run is the run directory next to diff.json, or "" if the side did not run.
	Run     string         `json:"run,omitempty"`
	Verdict result.Verdict `json:"verdict,omitempty"`
}

type comparedSet struct {
	Set int `json:"set"`
	// A and B are the verdicts of the two sides, or "" for a set that did not run.
	A           result.Verdict `json:"a,omitempty"`
	B           result.Verdict `json:"b,omitempty"`
	Commands    int            `json:"commands"`
	Class       Class          `json:"class,omitempty"` // the most severe of the differences
	Differences []Difference   `json:"differences,omitempty"`
	// SpeedA and SpeedB are those of stored runs.
	SpeedA *setSpeed `json:"speed_a,omitempty"`
	SpeedB *setSpeed `json:"speed_b,omitempty"`
}

// ExitCode is 1 if there is a bug, 2 if a difference is undecidable or sets may be missing, and 0 otherwise.
func (x *Comparison) ExitCode() int {
	switch {
	case x.Classes[Bug] > 0:
		return result.ExitFail
	case x.Classes[Undecidable] > 0, x.mayLackSets:
		return result.ExitUnknown
	}
	return result.ExitPass
}
