package overview

import "slices"

// Majority says whether a bank that ran by a console needs a majority of a cluster's processes.
type Majority struct {
	Result, Reason string
	Evidence       []string // printed lines
	NotNeeded      bool     // it committed a transfer without one
}

// WithoutMajority returns the submissions that committed a transfer without a majority.
func (c *Class) WithoutMajority() []Submission {
	return slices.DeleteFunc(slices.Clone(c.Submissions), func(s Submission) bool { return s.Majority == nil || !s.Majority.NotNeeded })
}
