package testset

import (
	"fmt"
	"strings"
)

// Level is the consistency level of a read.
type Level string

// The levels, from the strongest. Transfers have none: they are always strictly serialisable.
const (
	Linearizable Level = ""
	Quorum       Level = "quorum"
	Session      Level = "session"
	Eventual     Level = "eventual"
)

// levels are the names of the levels, in lower case and with hyphens.
var levels = map[string]Level{
	"linearizable": Linearizable, "linearisable": Linearizable, "strong": Linearizable,
	"quorum": Quorum, "majority": Quorum,
	"session": Session, "ryw": Session, "read-your-writes": Session,
	"eventual": Eventual, "stale": Eventual,
}

// otherLevels are names of levels that do not exist here, so that a read or transfer with
// one is not taken for a command with a named item.
var otherLevels = []string{"causal", "sequential", "serializable", "serialisable", "snapshot", "weak", "bounded", "local"}

const levelTip = "write linearizable, quorum, session or eventual"

// Local reports whether a single node may answer a read of this level.
func (l Level) Local() bool { return l == Session || l == Eventual }

// ReadText returns the canonical form of a read. item is a number or a name.
func ReadText(item string, l Level) string {
	if l == Linearizable {
		return "(" + item + ")"
	}
	return fmt.Sprintf("(%s, %s)", item, l)
}

func levelWord(s string) string {
	return strings.NewReplacer(" ", "-", "_", "-").Replace(strings.ToLower(s))
}
