package mutants

import (
	"hash/crc32"
	"strings"
)

// textbook are the planted bugs that any implementation of Paxos and two-phase commit can have.
var textbook = strings.Fields(`
	abort-does-not-undo before-image-at-propose candidate-does-not-catch-up candidate-ignores-its-own-log
	catch-up-keeps-own-entry commit-over-other-ballots commit-sent-before-chosen commit-without-own-prepare
	committed-answered-before-applied decision-sent-once duplicate-applied-again duplicate-starts-again
	follower-skips-undo inquiry-never-sent intra-checks-sender-only intra-ignores-locks locks-not-rebuilt
	merge-takes-lowest-ballot new-leader-drops-tail noop-hides-a-value prepare-without-lock promise-not-kept
	proposed-answered-unavailable read-by-deposed-leader read-of-undecided-balance static-leader-lookup
	timeout-after-commit undo-applied-twice unlock-before-decision vote-before-applied`)

// Textbook returns a regular expression for the names of all textbook bugs.
func Textbook() string { return anyOf(textbook...) }

// Rotation returns a regular expression for two textbook bugs, which a key such as a commit selects.
func Rotation(key string) string {
	half := len(textbook) / 2
	at := int(crc32.ChecksumIEEE([]byte(key)) % uint32(half))
	return anyOf(textbook[at], textbook[half+at])
}

func anyOf(names ...string) string { return "^(" + strings.Join(names, "|") + ")$" }
