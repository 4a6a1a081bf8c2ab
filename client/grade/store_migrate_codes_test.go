package grade_test

import (
	"path/filepath"
	"testing"

	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/internal/testenv"
)

// readOld returns a grade of one section of 1 point, as today's rules score it. Its parts are those of an earlier release.
func readOld(t *testing.T, ofGrade, section string) *score.Grade {
	t.Helper()
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{store.GradeFile: `{"schema": "` + score.Schema + `", ` + ofGrade + ` "sections": [{` + section + `}]}`})
	g, err := store.Read(filepath.Join(dir, store.GradeFile))
	if err != nil {
		t.Fatal(err)
	}
	rules := score.Rules{Points: 1, Passes: score.PassesAll, Sets: []score.Weight{{Number: 1, Max: 1}}}
	rules.Apply(&g.Sections[0])
	g.HoldForConduct()
	g.Total()
	return g
}

func onConsole(set string) string {
	return `"status": "graded", "console": "start: x", "runs": [{"sets": [{"set": 1, "max_score": 1, ` + set + `}]}]`
}

func TestOldMessagesGetTheirCodes(t *testing.T) {
	unknown := func(fields string) string { return onConsole(`"verdict": "unknown", ` + fields) }
	for section, want := range map[string]score.Reason{
		unknown(`"checks": [{"check": "rules", "verdict": "unknown"}]`):                            score.LocalExecution,
		unknown(`"checks": [{"check": "witness", "actual": "not settled", "verdict": "unknown"}]`): score.SearchLimit,
		unknown(`"doubt": "the machine was busy: other programs had held up the bank"`):            score.HeldUp,
		unknown("\"doubt\": \"raise `deadline`\""):                                                 score.MissedDeadline,
		unknown(`"unproven": true`):                                                                score.UnprovenPattern,
		unknown(`"midflight": true`):                                                               score.NeedsNodes,
		`"status": "not graded", "review": {"cause": "a dependency is missing", "next": "older"}`:  score.NotFetched,
	} {
		if g := readOld(t, "", section); g.Sections[0].Reason() != want {
			t.Errorf("%s: %q, want %q", section, g.Sections[0].Reason(), want)
		}
	}

	const refused = "\"status\": \"graded\", \"console\": \"start: x\", " +
		"\"runs\": [{\"nodes_failed\": true, \"note\": \"`next: None` starts the program for each set, so\"}]"
	g := readOld(t, `"override": {"certain": true, "line": "all-waiting"},`, refused)
	if g.Sections[0].Reason() != score.NotTested || !g.LostToLimit() {
		t.Errorf("a program that 0.8.0 has not started: %+v", g)
	}
}

func TestOldScoresStayAndAreNamed(t *testing.T) {
	const (
		passed    = `"verdict": "pass", "score": 1`
		committed = `, "checks": [{"check": "witness", "actual": "1 of 3 transfers committed, and 2 cancel each other"}]`
		cancel    = `, "not_judged": [{"kind": "transfers-that-cancel"}]`
		unread    = `, "not_judged": [{"kind": "reads-without-pattern"}]`
		own       = `"notices": ["run by its own console description, c.yaml"],`
		lost      = `"status": "graded", "score": 0, "max_score": 1, `
		killed    = `"runs": [{"sets": [{"set": 1, "verdict": "fail", "checks": [{"check": "process", "actual": "killed: used more than 2 GiB of memory"}]}]}]`
		filled    = `"faults": [{"kind": "remark", "cause": "it filled the disk"}], "runs": [{"sets": [{"set": 1, "verdict": "fail"}]}]`
	)
	for _, c := range []struct {
		ofGrade, section, points string
		want                     score.Reason
	}{
		{`"majority": {"result": "committed"},`, onConsole(passed), "1", score.NoMajority},
		{`"majority": {"result": "shown"},`, onConsole(passed), "1", ""},
		{"", onConsole(passed + cancel), "1", score.NoTransfer},
		{"", onConsole(passed + cancel + committed), "1", ""},
		{own, onConsole(passed + unread), "1", score.FieldMissing},
		{"", onConsole(passed + unread), "1", score.FieldMissing},
		{"", `"status": "failed", "note": "its files are larger than 256 MiB"`, "0", score.DefaultSize},
		{"", `"status": "failed", "note": "its files are larger than 1 MiB"`, "0", ""},
		{"", lost + killed, "0", score.DefaultMemory},
		{"", lost + `"limits": {"memory": 1}, ` + killed, "0", ""},
		{"", lost + filled, "0", score.FilledDisk},
	} {
		if g := readOld(t, c.ofGrade, c.section); score.Text(g.Score) != c.points || g.WouldWait() != c.want {
			t.Errorf("%s %s: score %q, would wait for %q", c.ofGrade, c.section, score.Text(g.Score), g.WouldWait())
		}
	}
}
