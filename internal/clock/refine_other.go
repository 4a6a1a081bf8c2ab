//go:build !windows

package clock

import "time"

// refine changes nothing, since Go reads the finest clock of this system.
func refine(elapsed time.Duration) time.Duration { return elapsed }
