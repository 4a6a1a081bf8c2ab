// Package overview renders a graded class for staff, as a page and as an Excel workbook.
package overview

// Class is a graded class. A nil score means that there is none, which is not zero.
type Class struct {
	Name        string
	Max         float64
	Sections    []Section
	Submissions []Submission
	Doubts      []string // about the suite's expected values
	DescribeAll string   // the command that describes all submissions that need it, if there are several
	// AcceptAll is the line of the overrides that accepts all certain points, or "". Overrides says where it goes.
	AcceptAll, Overrides string
	// Limits say whose scores a limit of paxbank affects.
	Limits []string
}

// Section is a section of the suite.
type Section struct {
	Name string
	Max  float64
	Sets []int
}

// Submission is a row of the class.
type Submission struct {
	Name, Pseudonym, Status, Note string
	Report                        string // relative URL, or ""
	BuildLog                      string // relative URL of the log of a failed build, or ""
	Score                         *float64
	Sections                      []Result
	Notices                       []string // how its files were read and repaired
	// Who is what the course site says about its students. HandIn says which attempt it is, and whether it is late.
	Who, HandIn string
	NotJudged   []string // what its score does not cover
	// Obstacle is why no set was run, if the submission itself is the reason.
	Obstacle string
	// Attention is why it needs a look, or "". Next is what to do then.
	Attention, Next string
	Command         string // that takes the next step, or ""
	// Accept is the line of the overrides that accepts its certain points, and Output the output that they rest on.
	Accept, Output string
	Majority       *Majority // nil unless it ran by a console
	// Stale: the score is from other files or rules than today's. Note says which.
	Stale  bool
	Doubts []Doubt
}

// Doubt names the sets of a submission that passed in a way that staff should know of.
type Doubt struct {
	Title, Next string // equal for all doubts of a kind
	Where       string
}

// Result is a submission's result in a section.
type Result struct {
	Score *float64
	Sets  []Set
}

// Set is a submission's result in a set.
type Set struct {
	Number  int
	Verdict string // pass, fail, unknown, or "" if it did not run
	// Cause describes the first mistake, in the same words for all submissions. Note adds its place.
	Cause, Note string
	Doubt       string // about a pass, or ""
}
