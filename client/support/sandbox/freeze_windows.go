package sandbox

// Freeze suspends the program and all that it started, or resumes them. Windows has no Signal for that.
func (p *Process) Freeze(frozen bool) error { return p.all.Freeze(frozen) }
