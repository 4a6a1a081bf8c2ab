package harness

import "sync"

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

// bankOutput passes the messages of one copy of the bank on to the user. While that copy runs a set before its turn,
// beside earlier sets, its messages are held back, so that the user sees them in the order of the sets. It is safe for
// concurrent use.
type bankOutput struct {
	user *userOutput

	mu           sync.Mutex
	holding      bool
	lastProgress string
	heldNotices  []string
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
	b.heldNotices = nil
}

// release stops holding back messages, and returns the notices that were held. It does not show them.
func (b *bankOutput) release() []string {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.holding = false
	return b.heldNotices
}
