package result

// CheckProcess is the name of the check that a node or a console has not ended by itself.
const CheckProcess = "process"

// CheckCleanEnd is the name of the check that no lock or open transaction is left at the end of a set.
const CheckCleanEnd = "clean end"

// CheckRules is the name of the check that says that a set cannot be judged under the rules of its course.
const CheckRules = "rules"

// CheckWitness is the name of the checks that show a witness, or a group of items that has none.
const CheckWitness = "witness"

// The checks that only sets with mid-flight commands have.
const (
	// CheckSituation passes in any case. It is a remark if the situation was not reached.
	CheckSituation = "situation"
	// CheckProgress is about the commands that no fault hindered.
	CheckProgress = "progress"
)
