//go:build unix && !linux

package supervisor

// Without /proc, programs are found by their process groups and ports by connecting.

func executable(path string) string { return path }
func adoptOrphans()                 {}
func descendants() []int            { return nil }
func listeners() int64              { return 0 }
func busy() bool                    { return false }

func portState(port int) (bound, lingers bool) { return accepts(port), false }
