package build

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"paxbank/client/grade/deps"
	"paxbank/client/grade/deps/downloadproxy"
	"paxbank/client/grade/score"
	"paxbank/client/support/crashlog"
	"paxbank/client/support/shell"
)

// Disruptions returns what others have not supplied to the build, whether it has succeeded or not: the first of each kind.
func (c *Copy) Disruptions() (disruptions []score.Disruption) {
	add := func(kind score.DisruptionKind, detail string) {
		if !slices.ContainsFunc(disruptions, func(f score.Disruption) bool { return f.Kind == kind }) {
			disruptions = append(disruptions, score.NewDisruption(kind, dependencyReason(c.Fetch), detail))
		}
	}
	for _, miss := range c.misses {
		switch miss.Reason {
		case downloadproxy.Absent, downloadproxy.NoDownload: // every package manager makes such requests
		case downloadproxy.Failed, downloadproxy.NotStored:
			add(score.Temporary, miss.Error())
		case downloadproxy.OverLimit:
			add(score.Remark, miss.Error())
		default:
			add(score.Doubt, miss.Error())
		}
	}
	// A program may fall back to other code without a word, so nothing has to show that it needed a declared package.
	for _, problem := range c.deps.Problems {
		add(score.Temporary, problem)
	}
	if file := c.deps.Unfetched; file != "" {
		add(score.Temporary, "the packages of "+file+" were not fetched")
	}
	if other := c.lacksVersion(); other != "" {
		disruptions = append(disruptions, score.NewDisruption(score.Mismatch, score.OtherVersion, other))
	}
	if c.Beside != nil && !c.placesBeside() {
		disruptions = append(disruptions, score.NewDisruption(score.Obstacle, score.FilesBeside, c.Beside.Entries[0].Path))
	}
	return disruptions
}

// lackSigns are what a running program says about something that a download would have brought.
var lackSigns = anyOf(
	moduleSigns.String(), `\bImportError\b`, `NoClassDefFoundError|ClassNotFoundException`, `[Nn]o such file|\bENOENT\b|\bnot found\b`,
)

// MayHaveLackedDownload reports whether anything shows that the programs of a run needed a download that their
// successful build did not get. dir is the directory of the run.
func (c *Copy) MayHaveLackedDownload(dir string) bool {
	return c.lacksDeclared() || deps.Lacked(c.misses) != nil && slices.ContainsFunc(wholeLogsOf(dir), lackSigns.Match)
}

// lacksDeclared reports whether a dependency that the project or the suite declares is not installed.
func (c *Copy) lacksDeclared() bool { return len(c.deps.Problems) > 0 || c.deps.Unfetched != "" }

// unparsed returns the reason for a command of staff that no shell can parse, or nil. It is asked after the command
// has failed: some lines work as plain words although they are no script.
func (c *Copy) unparsed(command string) *score.HeldError {
	byStaff := c.Commands.Console != "" || command == c.Suite.Build || command == c.Suite.Node
	if !byStaff {
		return nil
	}
	scripts := []string{command}
	words, _ := shell.Split(command) // then the command itself does not parse
	if len(words) > 2 && words[1] == "-c" && strings.HasSuffix(path.Base(words[0]), "sh") {
		scripts = append(scripts, words[2])
	}
	for _, script := range scripts {
		if _, err := syntax.NewParser().Parse(strings.NewReader(script), ""); err != nil {
			return &score.HeldError{Reason: score.BadCommand, Detail: command + ": " + err.Error()}
		}
	}
	return nil
}

// EndingDisruptions returns what may explain that a program has ended by itself. Equal endings have the same cause, so the
// class page shows one missing tool behind many losses.
func (c *Copy) EndingDisruptions(output string) []score.Disruption {
	line := crashlog.Last(c.plain(output))
	ending := score.NewDisruption(score.Remark, score.ProgramEnded, line)
	ending.Cause = "a program ended with: " + failureOf(line, c.ownNames()).Symptom
	disruptions := []score.Disruption{ending}
	if other := c.otherVersion(); other != "" {
		disruptions = append(disruptions, score.NewDisruption(score.Mismatch, score.OtherVersion, other))
	}
	return disruptions
}
