package harness

import (
	"fmt"
	"sync"
	"time"
)

// userOutput shows the user two kinds of message. A progress message says what is being done, and replaces the one
// before. A notice is a sentence that stays on the screen.
type userOutput struct {
	showProgress func(string)
	showNotice   func(string) // may be nil

	shownNotices sync.Map // its keys are their texts
}

// progress replaces the progress message.
func (u *userOutput) progress(text string) { u.showProgress(text) }

// clearProgress removes the progress message.
func (u *userOutput) clearProgress() { u.showProgress("") }

// notice removes the progress message and shows a notice.
func (u *userOutput) notice(text string) {
	if u.showNotice == nil {
		return
	}

	u.clearProgress()
	u.showNotice(text)
	u.shownNotices.Store(text, true)
}

// noticeOnce shows a notice, unless the user has already seen the same text.
func (u *userOutput) noticeOnce(text string) {
	if _, shown := u.shownNotices.Load(text); !shown {
		u.notice(text)
	}
}

// noteEarlierDamage says why a set has not begun. Crashes on the screen would otherwise seem to belong to that set,
// which may pass.
func (u *userOutput) noteEarlierDamage(set int) {
	u.notice(fmt.Sprintf("An earlier set has damaged the nodes, so set %d gets new ones.", set))
}

// bankOutput passes the messages of one copy of the bank on to the user. While that copy runs a set before its turn,
// beside earlier sets, its messages are held back, so that the user sees them in the order of the sets. It is safe for
// concurrent use.
type bankOutput struct {
	user *userOutput

	mu           sync.Mutex
	holding      bool
	lastProgress string
	heldNotices  []string
	// heldStall and heldCrashes show the facts of the running set that wait for its turn.
	heldStall   func()
	heldCrashes []func()

	// hasStalled says that the running set has had a stall. lastSlowAnswer is when its nodes were last slow in one.
	hasStalled     bool
	lastSlowAnswer time.Time
}

// progress remembers a progress message, and shows it unless messages are being held back.
func (b *bankOutput) progress(text string) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.lastProgress = text
	if !b.holding {
		b.user.progress(text)
	}
}

// notice shows a notice, or keeps it for later if messages are being held back.
func (b *bankOutput) notice(text string) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if b.holding {
		b.heldNotices = append(b.heldNotices, text)
	} else {
		b.user.notice(text)
	}
}

// stall calls show, which shows the facts of a stall, or keeps it for showFacts if messages are being held back.
func (b *bankOutput) stall(show func()) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.hasStalled, b.heldStall = true, show
	if !b.holding {
		b.showHeldFacts()
	}
}

// dropStall forgets a stall that has ended before it was shown.
func (b *bankOutput) dropStall() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.heldStall = nil
}

// crash calls show, which shows a crash, or keeps it for showFacts if messages are being held back.
func (b *bankOutput) crash(show func()) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.heldCrashes = append(b.heldCrashes, show)
	if !b.holding {
		b.showHeldFacts()
	}
}

// showFacts shows the stall and the crashes that were held back, and reports whether there were any.
func (b *bankOutput) showFacts() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.showHeldFacts()
}

// showHeldFacts is showFacts for a caller that holds the lock.
func (b *bankOutput) showHeldFacts() bool {
	facts := b.heldCrashes
	if b.heldStall != nil {
		facts = append(facts, b.heldStall)
	}
	b.heldStall, b.heldCrashes = nil, nil

	for _, show := range facts {
		b.user.clearProgress()
		show()
	}
	return len(facts) > 0
}

// noteSlowAnswers notes that the nodes answer slowly in a stall.
func (b *bankOutput) noteSlowAnswers() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.lastSlowAnswer = time.Now()
}

// stalls reports whether the running set has had a stall, and when its nodes last answered slowly in one.
func (b *bankOutput) stalls() (hasStalled bool, lastSlowAnswer time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.hasStalled, b.lastSlowAnswer
}

// latestProgress returns the last progress message, whether it was shown or not.
func (b *bankOutput) latestProgress() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.lastProgress
}

// hold begins to hold back messages. It drops any notices that were held before.
func (b *bankOutput) hold() {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.holding = true
	b.heldNotices, b.heldStall, b.heldCrashes = nil, nil, nil
	b.hasStalled = false
}

// release stops holding back messages, and returns the notices that were held. It does not show them.
// The stall that was held is dropped, since the verdict has its facts.
func (b *bankOutput) release() (notices []string, crashes []func()) {
	b.mu.Lock()
	defer b.mu.Unlock()

	notices, crashes = b.heldNotices, b.heldCrashes
	b.holding, b.heldStall, b.heldCrashes = false, nil, nil
	return notices, crashes
}
