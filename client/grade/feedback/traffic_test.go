package feedback

import (
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/input/testset"
)

func TestASetOfTrafficIsRepeatedByItsRows(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, gradetest.Files{"s.yaml": "sections: [{testset: t.csv}]", "t.csv": "Traffic Sets,Seed,Restarts\n1,271828,no\n"})
	s, err := suite.Read(filepath.Join(dir, "s.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	sec := &s.Sections[0]
	set := sec.Set(1)
	block := again(s, sec, set, &score.SetScore{Set: 1}, 1, nil, "./own", false)
	rows, rest, _ := strings.Cut(strings.TrimPrefix(block, "cat >t-1.csv <<'END'\n"), "\nEND\n")
	file, err := testset.Parse("t-1.csv", []byte(rows))
	if err != nil || len(file.Sets[0].Commands) != len(set.Commands) {
		t.Fatalf("the block lacks rows: %v\n%s", err, block)
	}
	if !strings.HasSuffix(rest, "paxbank run t-1.csv --delay "+sec.Plan.Rules.Delay) || !strings.Contains(rest, "shrink") {
		t.Errorf("it ends with:\n%s", rest)
	}
	if strings.Contains(block, "271828") {
		t.Error("it has the seed")
	}
}
