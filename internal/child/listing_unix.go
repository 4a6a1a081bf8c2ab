//go:build unix

package child

import (
	"sync"
	"time"
)

// identity tells a process from a later one with the same ID.
type identity struct {
	pid   int
	start uint64 // in a unit of the system
}

// listed is a process as the system lists it.
type listed struct {
	identity
	name                   string // of its program, or one that it has chosen
	parent, group, session int
	ended                  bool // it only waits for its parent to notice
	stopped                bool
}

// marks are the places in which a process may bear the marks of a family.
type marks struct {
	file        string // at pipeDescriptor
	environment []string
}

// listing has the processes of the system at one time.
type listing struct {
	all []listed
	// marks reads those of a process, by its ID. It does so once, since every family asks for those of all others.
	marks map[int]func() marks
}

func newListing() listing {
	l := listing{all: listProcesses(), marks: map[int]func() marks{}}
	for _, p := range l.all {
		l.marks[p.pid] = sync.OnceValue(func() marks {
			return marks{file: fileOf(p.pid, pipeDescriptor), environment: environmentOf(p.pid)}
		})
	}
	return l
}

// processes is shared, since all nodes of a bank are stopped at once, and a listing takes milliseconds.
var processes processTable

type processTable struct {
	mu    sync.Mutex
	began time.Time // the last listing
	last  listing
}

// current returns a listing that has begun after this call.
func (t *processTable) current() listing {
	asked := time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.began.After(asked) {
		t.began = time.Now()
		t.last = newListing()
	}
	return t.last
}
