package harness

import "sync"

// voice passes on what a group of nodes has to tell the user. While the group runs ahead, it holds
// that back, so that the output keeps the order of the sets.
type voice struct {
	x *run

	mu      sync.Mutex
	held    bool
	step    string
	notices []string
}

func (v *voice) progress(text string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.step = text; !v.held {
		v.x.Progress(text)
	}
}

func (v *voice) notice(text string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.held {
		v.notices = append(v.notices, text)
	} else {
		v.x.notice(text)
	}
}

// doing returns the last progress message.
func (v *voice) doing() string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.step
}

func (v *voice) hold() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.held, v.notices = true, nil
}

// release returns the notices since hold.
func (v *voice) release() []string {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.held = false
	return v.notices
}
