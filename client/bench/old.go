package bench

import (
	"cmp"
	"strconv"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/bench/workload"
	"paxbank/client/support/textfmt"
)

// derive completes the settings of an earlier release from its texts. These are the words of those releases, so they
// never change.
func (s *Settings) derive() {
	s.Groups = cmp.Or(s.Groups, workload.GroupsIn(s.Mix))
	s.Host = inPresentWords(s.Host)
	s.Attached = s.Attached || s.Program == "running nodes (--attach)"
}

// formerMachine matches how releases up to 0.14.0 have stored a machine.
var formerMachine = regexp.MustCompile(`^(\w+/\w+), (\d+) CPUs?, go[\d.]+$`)

// inPresentWords returns a stored machine as DescribeMachine would without a model.
func inPresentWords(machine string) string {
	match := formerMachine.FindStringSubmatch(machine)
	if match == nil {
		return machine
	}
	processors, _ := strconv.Atoi(match[2]) // 0 if it is absurd
	return textfmt.Count(processors, "processor") + ", " + match[1]
}
