package judge_test

import (
	"os"
	"path/filepath"
	"testing"

	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// A run that passed when it was recorded still passes.
func TestRecordedRunPasses(t *testing.T) {
	f, err := os.Open(filepath.Join("..", "record", "testdata", "recorded.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	run, err := record.Read(f)
	if err != nil {
		t.Fatal(err)
	}
	for i := range run.Sets {
		if v := judge.Set(&run.Sets[i], nil); v.Verdict != result.Pass {
			t.Errorf("set %d: %+v", v.Set, v)
		}
	}
}
