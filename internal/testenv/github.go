package testenv

import "os"

// In a job of GitHub, the paxbank that a test starts would print annotations and write the job's summary. A test of
// that sets the variable itself.
func init() { os.Unsetenv("GITHUB_ACTIONS") }
