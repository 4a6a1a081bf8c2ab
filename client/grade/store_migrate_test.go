package grade_test

import (
	"path/filepath"
	"testing"

	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
)

func TestOldConfirmationsGetTheirVerdicts(t *testing.T) {
	const runs = `"runs": [{"confirmations": [{"set": 1}, {"set": 2, "reduced": "1,H,"}, {"set": 3, "verdict": "unknown"}]}]`
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{"grade.json": `{"schema": "` + score.Schema + `",
		"sections": [{` + runs + `, "replacement": {` + runs + `}}], "kept": [{` + runs + `}]}`})
	g, err := store.Read(filepath.Join(dir, "grade.json"))
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range []*score.SectionResult{&g.Sections[0], g.Sections[0].Replacement, &g.Kept[0]} {
		for i, want := range []result.Verdict{result.Pass, result.Fail, result.Unknown} {
			if got := r.Runs[0].Confirmations[i]; got.Verdict != want {
				t.Errorf("%+v, want %s", got, want)
			}
		}
	}
}
