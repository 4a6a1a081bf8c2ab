package score

import "strings"

// openLead begins the note of a section that a later grading goes on with.
const openLead = "not graded: "

// LeaveOpen notes why the grading of the section has not come to its end.
func (r *SectionResult) LeaveOpen(why string) { r.Note = openLead + why }

// WhyOpen returns what LeaveOpen has got, or else the whole note.
func (r *SectionResult) WhyOpen() string { return strings.TrimPrefix(r.Note, openLead) }
