package table

// Unheard drops the messages about a file that is read once more. They were given the first time.
type Unheard struct{}

// Error drops an error.
func (Unheard) Error(Place, string, ...any) {}

// Warn drops a warning.
func (Unheard) Warn(Place, string, ...any) {}
