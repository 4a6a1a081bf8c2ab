package course

import (
	"bytes"

	"paxbank/client/outcome"
	"paxbank/client/yamlfile"
)

func readRules(r *yamlfile.Reader, f yamlfile.Fields) outcome.Rules {
	var lockAborts, lateCommits, execution string
	r.Choice(f, "lock_aborts", &lockAborts, "true", "false")
	r.Choice(f, "late_commits", &lateCommits, "true", "false")
	r.Choice(f, "execution", &execution, "replicated", "local")
	return outcome.Rules{NoLockAborts: lockAborts == "false", LateCommits: lateCommits == "true", LocalExecution: execution == "local"}
}

// inlineRules adds the fields of the rules that are not the default.
func inlineRules(rules outcome.Rules, add func(name, value string)) {
	if rules.NoLockAborts {
		add("lock_aborts", "false")
	}
	if rules.LateCommits {
		add("late_commits", "true")
	}
	if rules.LocalExecution {
		add("execution", "local")
	}
}

// Upgrade returns today's file of a shipped course for a stored copy that lacks only its rules, and any other
// file unchanged.
func Upgrade(stored []byte) []byte {
	for _, name := range Names() {
		data, _ := Shipped(name)
		if bank, _, _ := bytes.Cut(data, []byte("# Rules")); bytes.Equal(bank, stored) {
			return data
		}
	}
	return stored
}
