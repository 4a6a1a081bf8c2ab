package suite

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"paxbank/internal/testenv"
)

func suiteOfManySets(t *testing.T, text string) *Suite {
	t.Helper()
	dir, many := t.TempDir(), ""
	for set := range 40 {
		many += fmt.Sprintf("%d,\"Start(1, 2, 1); Kill(c1.leader); Wait(6s)\",\n", set+1)
	}
	testenv.WriteFiles(t, dir, map[string]string{"suite.yaml": text, "many.csv": many, "traffic.csv": "Traffic Sets,Seed,Restarts\n2,1,no\n"})
	s, err := Read(filepath.Join(dir, "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestDefaultLimitsFollowFromTheWork(t *testing.T) {
	s := suiteOfManySets(t, "sections: [{testset: many.csv, repeats: 2}]")
	sec := &s.Sections[0]
	ofSet := SetLimit(sec.Plan, &sec.Plan.Sets[0], sec.Deadline)
	if want := (225+3*5+30+6)*time.Second + 50*time.Millisecond; ofSet != want || !LimitsEachSet(sec) {
		t.Errorf("a set has %s, want %s", ofSet, want)
	}
	if sec.TimeFor(false) < 40*ofSet || SubmissionTime(s, false) < 2*sec.TimeFor(false) {
		t.Errorf("a run has %s, and the submission %s", sec.TimeFor(false), SubmissionTime(s, false))
	}
	if sec.LimitFor(false) != 3*time.Minute || s.Limits.Submission != 30*time.Minute {
		t.Error("the fingerprints of stored scores would change")
	}
}

func TestWrittenLimitsHold(t *testing.T) {
	s := suiteOfManySets(t, "limits: {submission: 30m}\nsections: [{testset: many.csv, limit: 3m}]")
	if sec := &s.Sections[0]; sec.TimeFor(false) != 3*time.Minute || SubmissionTime(s, false) != 30*time.Minute || LimitsEachSet(sec) {
		t.Errorf("a run has %s, and the submission %s", sec.TimeFor(false), SubmissionTime(s, false))
	}
}

func TestAdvice(t *testing.T) {
	for text, want := range map[string]string{
		"sections: [{testset: many.csv}]":                                        "",
		"sections: [{testset: many.csv, limit: 3m}]":                             "`limit` of the section many is 3m",
		"sections: [{testset: many.csv, limit: 3m, sets: 1-3}]":                  "",
		"limits: {submission: 15m}\nsections: [{testset: many.csv}]":             "",
		"limits: {submission: 15m}\nsections: [{testset: many.csv, repeats: 2}]": "`limits.submission` is 15m",
		"sections: [{testset: traffic.csv}]":                                     "one_test",
		"sections: [{testset: traffic.csv, one_test: true}]":                     "",
	} {
		got := strings.Join(Advice(suiteOfManySets(t, text)), "\n")
		if (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}
