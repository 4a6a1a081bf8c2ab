package score

// Reason is a code for why a score may not be final. The code that sees the cause stores it, and grade.json has it.
// Nothing is decided by the words of a message.
type Reason string

// Party is who has to answer for a reason.
type Party string

// The parties.
const (
	OfProgram     Party = "program"
	OfDescription Party = "description" // of a console
	OfStaff       Party = "staff"
	OfMachine     Party = "machine"
	OfPaxbank     Party = "paxbank"
)

var partySentences = map[Party]string{
	OfProgram:     "This lies with the program.",
	OfDescription: "This may lie with the description of its console.",
	OfStaff:       "This lies with the suite, and says nothing against the program.",
	OfMachine:     "This may lie with the grading machine.",
	OfPaxbank:     "This is a limit of paxbank, and says nothing against the program.",
}

// Effect says whether a score is final although a reason applies to it.
type Effect string

// The effects. A score that waits is empty in the gradebook, until staff set it or the reason is gone.
const (
	// Final: the score stands, and the class page names the reason.
	Final Effect = "final"
	// LostOnNodes: a bank on nodes loses the set, and its score is final. A console waits, because from outside a
	// description that does not fit looks like a program that hangs. Once its description has worked, a console that
	// hangs fails the set, which is then not unknown: see CountUnanswered.
	LostOnNodes Effect = "final on nodes; a console waits"
	// WaitsIfLost: full points are final. If any are lost the score waits. There is one exception: a download that paxbank
	// has refused excuses nothing if the program has run. The stages report these reasons as disruptions; see disruption.go.
	WaitsIfLost Effect = "waits if points are lost"
	// WaitsIfEarned: 0 points are final. If any are earned the score waits, because they were not judged.
	WaitsIfEarned Effect = "waits if points are earned"
	// Waits: there is no score.
	Waits Effect = "waits"
)

// Remedy is a next step for which paxbank has a command of its own.
type Remedy int

// The remedies.
const (
	Describe       Remedy = iota + 1 // paxbank describe
	GradeCopy                        // staff correct a copy, which then takes the submission's place
	DescribeOrCopy                   // Describe, or EditManifest
	EditManifest                     // in a copy, if the submission is an archive
)

// Meaning is a row of the table of reasons.
type Meaning struct {
	Reason Reason
	Party  Party
	Effect Effect
	// OwnLine: the override `all-waiting` does not decide it. That takes a line for the submission or for this reason.
	OwnLine bool
	Remedy  Remedy
	// Cause completes "There is no score, because". It quotes nothing, so students may see it of a hidden section.
	Cause string
	// Next is what staff can do.
	Next string
}

// Meaning returns the row of a reason. The empty reason is that of a score without any.
func (r Reason) Meaning() Meaning {
	if r == "" {
		return Meaning{Effect: Final}
	}
	for i := range Reasons {
		if Reasons[i].Reason == r {
			return Reasons[i]
		}
	}
	return Meaning{
		Reason: r, Party: OfPaxbank, Effect: Waits, OwnLine: true,
		Cause: "a later release of paxbank could not judge it", Next: decideByHand,
	}
}

// Party returns whose the reason is.
func (r Reason) Party() Party { return r.Meaning().Party }

// Cause returns the reason in words.
func (r Reason) Cause() string { return r.Meaning().Cause }

// Whose says in a sentence whose the reason is.
func (r Reason) Whose() string { return partySentences[r.Party()] }

// NeedsDescription reports whether the next step is to describe the submission's console.
func (r Reason) NeedsDescription() bool {
	remedy := r.Meaning().Remedy
	return remedy == Describe || remedy == DescribeOrCopy
}

// Line returns the name in the overrides for all submissions that wait for this reason.
func (r Reason) Line() string { return "all-" + string(r) }

// Review is a reason together with its words, as grade.json and the class page have it.
type Review struct {
	Reason Reason `json:"reason,omitempty"`
	Cause  string `json:"cause"`
	Next   string `json:"next"`
}

// Review returns the reason with its words.
func (r Reason) Review() Review {
	meaning := r.Meaning()
	return Review{r, meaning.Cause, meaning.Next}
}
