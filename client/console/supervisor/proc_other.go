//go:build unix && !linux

package supervisor

import "os"

// Without /proc, programs are found by their process groups and ports by connecting.

func executable(path string) string { return path }
func adoptOrphans()                 {}
func descendants() []int            { return nil }
func listeners() (int64, []int)     { return 0, nil }
func endpoints(int) Endpoints       { return Endpoints{} }
func deviceOf(*os.File) uint64      { return 0 }
func inputOf(uint64) Input          { return InputUnknown }
func busy() bool                    { return false }

func portState(port int) (bound, lingers bool) { return accepts(port), false }
