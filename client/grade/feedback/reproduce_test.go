package feedback

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
)

func TestPastedFile(t *testing.T) {
	const name, text = "Lab 3's tests(1)-2.csv", "$HOME\nEND\nmore\n"
	var script strings.Builder
	writeFile(&script, name, []byte(text))
	dir := t.TempDir()
	testenv.Run(t, dir, "sh", "-ec", script.String())
	if got, err := os.ReadFile(filepath.Join(dir, name)); string(got) != text {
		t.Errorf("%q, %v", got, err)
	}
}

// The text that repeats a set contains it with its topology.
func TestAgain(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, gradetest.Basics)
	gradetest.Write(t, dir, gradetest.Files{"suite.yaml": "sections: [{name: Basics, testset: basics.csv, fault: kill, repeats: 3}]"})
	s, err := suite.Read(filepath.Join(dir, "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	sec := &s.Sections[0]
	sec.Order = "free"
	failed := []result.Check{{Source: result.SourceExpected, Verdict: result.Fail}}
	text := again(s, sec, sec.Set(1), &score.SetScore{Set: 1, Passed: 2}, 3, failed, "./bank", false)
	files := strings.Split(text, "\nEND\n")
	if len(files) != 4 || files[3] != "paxbank run basics-1.csv --topology basics-1.yaml --order free --fault kill --repeat 10" {
		t.Fatalf("got\n%s", text)
	}
	csv, ok := strings.CutPrefix(files[0], "cat >basics-1.csv <<'END'\n")
	file, err := testset.Parse("basics-1.csv", []byte(csv))
	if !ok || err != nil || len(file.Sets) != 1 || len(file.Sets[0].Commands) != 2 || file.Sets[0].Commands[0].Text != "(1, 2, 3)" {
		t.Errorf("the test set is %q, %v", files[0], err)
	}
	if !strings.HasPrefix(files[1], "cat >basics-1.expected.csv <<'END'\n") || files[2] != "cat >basics-1.yaml <<'END'\n"+strings.TrimSpace(gradetest.Basics["basics.yaml"]) {
		t.Errorf("the other files are %q", files[1:3])
	}
	// The oracle finds other failures without the expected file. The suite's commands have to
	// be named, since the submission has none.
	s.Node, s.Build = "./bank {id} {listen} {data}", "make"
	failed[0].Source = result.SourceInvariant
	text = again(s, sec, sec.Set(1), &score.SetScore{Set: 1}, 3, failed, s.Node, false)
	if strings.Contains(text, "expected") || !strings.HasSuffix(text, "\nmake &&\npaxbank run basics-1.csv --topology basics-1.yaml --order free --fault kill --node-cmd './bank {id} {listen} {data}'") {
		t.Errorf("got\n%s", text)
	}
	// A set that fails because of an earlier one is run after it.
	text = again(s, sec, sec.Set(2), &score.SetScore{Set: 2}, 1, failed, "./bank", true)
	if text != "cat >basics-2.yaml <<'END'\n"+gradetest.Basics["basics.yaml"]+"END\n"+
		"paxbank run basics.csv --sets 1,2 --topology basics-2.yaml --order free --fault kill" {
		t.Errorf("got\n%s", text)
	}
}
