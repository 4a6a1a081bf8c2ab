package operator

import (
	"fmt"
	"io"
	"strings"
	"time"
)

const (
	// typeTimeout limits the writing of a line, which blocks if a program never reads its input.
	typeTimeout = 10 * time.Second
	// maxTyped is what every system's terminal takes of a line that it edits. It drops the rest without a word.
	maxTyped = 1000
	// enterKey is what that key sends. The terminal makes it a line feed, unless the program reads single keys.
	enterKey = "\r"
)

// enter types a line and Enter. Named keys in it, as in "{down}{down}", are pressed one by one. A program that has
// ended shows in the wait that follows.
func (t *terminal) enter(line string) error {
	inMenu := hasArrow(line) && t.awaitSingleKeys(reactionTime)
	for {
		sent, rest := cutKey(line, t.applicationKeys())
		if sent == "" {
			break
		}
		if err := t.send(sent); err != nil {
			return err
		}
		t.awaitRedrawn()
		inMenu = inMenu && t.awaitSingleKeys(typeTimeout/2)
		line = rest
	}

	sent, err := t.keysOf(line)
	if err != nil {
		return err
	}
	t.noteTyped(line)
	return t.send(sent)
}

// awaitSingleKeys reports whether the program soon reads single keys. Many menus do so only while they wait for
// one, and drop a key that comes earlier.
func (t *terminal) awaitSingleKeys(limit time.Duration) bool {
	for began := time.Now(); time.Since(began) < limit; time.Sleep(tick) {
		if endOfFile, known := t.handOverKey(); endOfFile == "" {
			return known
		}
	}
	return false
}

// awaitRedrawn gives a menu the time to take a key, so that its new picture is not taken for the next prompt.
func (t *terminal) awaitRedrawn() {
	for began := time.Now(); time.Since(began) < reactionTime; {
		taken := !t.hasUnreadInput()
		time.Sleep(keyGap)
		if _, quiet := t.sinceTyped(); taken && quiet >= keyGap {
			return
		}
	}
}

func (t *terminal) applicationKeys() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.screen.ApplicationKeys()
}

// send returns when the keys are written, or the program has ended.
func (t *terminal) send(keys string) error {
	written, timeout := make(chan struct{}), time.After(typeTimeout)
	queue := t.keys
	for {
		select {
		case queue <- keystrokes{[]byte(keys), written}:
			queue = nil // they are queued only once
		case <-written:
			return nil
		case <-t.closed:
			return nil
		case <-timeout:
			return &TimeoutError{For: "the program to read its input", After: typeTimeout, End: t.lastLines()}
		}
	}
}

// keystrokes are a typed line, or the terminal's answer to a query. One queue keeps their order: a program that has
// asked for the cursor takes all input up to the answer for a part of it.
type keystrokes struct {
	keys    []byte
	written chan<- struct{} // is closed then; it may be nil
}

// keysOf returns what is pressed to type a line. The end-of-file key hands over the part of a long line that was
// typed so far, without ending it.
func (t *terminal) keysOf(line string) (string, error) {
	if len(line) <= maxTyped {
		return line + enterKey, nil
	}
	handOver, known := t.handOverKey()
	if !known {
		return "", fmt.Errorf("a line of %d characters is too long for a terminal of this system: give it to the program as an argument", len(line))
	}
	var keys strings.Builder
	for ; len(line) > maxTyped; line = line[maxTyped:] {
		keys.WriteString(line[:maxTyped] + handOver)
	}
	return keys.String() + line + enterKey, nil
}

// press writes keystrokes to a terminal until no process has that any more.
func press(to io.Writer, queue <-chan keystrokes, closed <-chan struct{}) {
	for {
		select {
		case k := <-queue:
			_, _ = to.Write(k.keys) // the program may have ended
			if k.written != nil {
				close(k.written)
			}
		case <-closed:
			return
		}
	}
}
