package operator

import "sync/atomic"

// Memory has a calibration that has worked. A search starts one program for many short runs, and would otherwise
// spend most of its time on calibrating the same description. All its runs must be of the same program and bank.
type Memory struct {
	// A project may work in its own directory and not in a separate copy.
	inPlace, separate atomic.Pointer[Trial]
}

// of returns the place of the calibration for such sessions. Without a memory, it is always a new one.
func (m *Memory) of(o Options) *atomic.Pointer[Trial] {
	switch {
	case m == nil:
		return new(atomic.Pointer[Trial])
	case o.Separate:
		return &m.separate
	}
	return &m.inPlace
}
