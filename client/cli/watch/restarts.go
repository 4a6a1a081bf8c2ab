package watch

// suspicious is a number of runs in a row that a person seldom stops by saving one file.
const suspicious = 4

// Restarts counts the runs in a row that changes of one file have stopped. A build that writes a different source file
// each time would do that for ever.
type Restarts struct {
	file  string
	count int
}

// Stopped notes that a change of a file has stopped a run, and reports whether it is time to suspect the build.
func (r *Restarts) Stopped(file string) bool {
	if file != r.file {
		*r = Restarts{file: file}
	}
	r.count++
	return r.count%suspicious == 0
}

// Finished notes a run that came to its end.
func (r *Restarts) Finished() { *r = Restarts{} }
