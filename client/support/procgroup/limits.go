// Package procgroup keeps a group of processes within limits on memory, tasks, disk and
// socket buffers.
//
// A cgroup limits memory and tasks, where this user may make one. Elsewhere Watch adds
// up what the processes use, with what the kernel keeps for them. It always measures the
// disk, with files that were deleted while open, and what sockets hold.
//
// Not limited is the bandwidth of disk and processor.
package procgroup

import (
	"cmp"
	"fmt"

	"paxbank/client/support/textfmt"
)

// Limits of a group.
type Limits struct {
	Memory int64 // bytes
	Tasks  int   // processes and threads
	Disk   int64 // bytes
}

const (
	mib = 1 << 20
	gib = 1 << 30
	// maxFiles that a group may have written.
	maxFiles = 500_000
	// maxBuffers is what all sockets in the network of a group may hold: where there is
	// no cgroup, the kernel counts that for nobody. Messages that are read take some MiB.
	maxBuffers = 256 * mib
)

// OrDefaults replaces zeros by limits that are generous for a node or a build in any
// language, and far from what hurts the machine.
func (l Limits) OrDefaults() Limits {
	return Limits{cmp.Or(l.Memory, 2*gib), cmp.Or(l.Tasks, 1024), cmp.Or(l.Disk, 2*gib)}
}

func (l Limits) String() string {
	return fmt.Sprintf("memory %s, %d processes and threads, disk %s", textfmt.Size(l.Memory), l.Tasks, textfmt.Size(l.Disk))
}

// MemoryExceeded says what a group has done that is killed for its memory.
func (l Limits) MemoryExceeded() string {
	return "used more than " + textfmt.Size(l.Memory) + " of memory"
}

func (l Limits) tasksExceeded() string {
	return fmt.Sprintf("had more than %d processes and threads", l.Tasks)
}
