package input_test

import (
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/internal/testenv"
)

func TestAMisnamedExpectedFileIsNamed(t *testing.T) {
	for name, meant := range map[string]bool{
		"t_expected.csv": true, "t-expected.csv": true, "t.Expected.csv": true, "t.expected.csv.csv": true, "t.csv.expected": true,
		"t expected results.xlsx": true, "t.expeted.csv": true, "t.expected (1).csv": true, "expected_t.csv": true, "expected.csv": true,
		"t.exepcted.csv": true, "t.expetced.csv": true, "t2.expected.csv": false, "t-2_expected.csv": false, "t.expected.old.csv": false, "t-export.csv": false, "expected.go": false,
	} {
		dir := t.TempDir()
		testenv.WriteFiles(t, dir, map[string]string{"t.csv": "1,(1)\n", name: "1,balance,1,10\n"})
		p, err := new(plan.Options).Read(filepath.Join(dir, "t.csv"))
		if err != nil {
			t.Fatal(err)
		}
		read := p.Expected != nil // a file system may ignore case
		if wantRefusal := meant && !read; wantRefusal != (p.Overlooked != nil) || wantRefusal && !strings.Contains(p.Overlooked.Error(), name) {
			t.Errorf("%s: overlooked: %v", name, p.Overlooked)
		}

		testenv.WriteFiles(t, dir, map[string]string{"t.expected.csv": "1,balance,1,10\n"})
		if p, err = new(plan.Options).Read(filepath.Join(dir, "t.csv")); err != nil || p.Overlooked != nil {
			t.Errorf("%s beside the right file: %v, %+v", name, err, p)
		}
	}
}

func TestNoFileBesideATestSetIsPassedOver(t *testing.T) {
	const rows, otherRows, bank, otherBank = "1,balance,1,10\n", "1,balance,2,10\n", "bank: {clusters: 1}\n", "bank: {clusters: 2}\n"
	type files = map[string]string
	for _, c := range []struct {
		beside  files
		options plan.Options
		want    string // the file that is refused
	}{
		{beside: files{"t.expected.csv": rows, "t.expected (1).csv": otherRows}, want: "t.expected (1).csv"},
		{beside: files{"t.expected.csv": rows, "t.expected.xlsx": otherRows}, want: "t.expected.xlsx"},
		{beside: files{"t.expected.csv": rows, "t.expected (1).csv": otherRows, "t (1).csv": ""}},
		{beside: files{"t.expected.csv": rows, "expected.csv": otherRows}},

		{beside: files{"t.course.yml": bank}, want: "t.course.yml"},
		{beside: files{"T_Course.yaml": bank}, want: "T_Course.yaml"},
		{beside: files{"t.course.yaml.txt": bank}, want: "t.course.yaml.txt"},
		{beside: files{"t.csv.course.yaml": bank}, want: "t.csv.course.yaml"},
		{beside: files{"t.course.yml": bank}, options: plan.Options{Default: "{}"}, want: "t.course.yml"},
		{beside: files{"t.course.yml": bank}, options: plan.Options{Unattended: true}, want: "t.course.yml"},
		{beside: files{"t.course.yml": bank}, options: plan.Options{Default: "t.course.yml"}},
		{beside: files{"t.course.yml": bank}, options: plan.Options{Course: "{}"}},
		{beside: files{"t.course.yaml": bank, "t.course (1).yaml": otherBank}, want: "t.course (1).yaml"},
		{beside: files{"t.course.yaml": bank, "t.course (1).yaml": bank}},
		{beside: files{"course.yaml": bank}, want: "course.yaml"},
		{beside: files{"course.yaml": bank}, options: plan.Options{Unattended: true}},
		{beside: files{"course.txt": "Distributed Systems\n", "t2.course.yml": bank, "topology.yaml": ""}},

		{beside: files{"t-expected.csv": "1,\"(1, 2, 3)\"\n"}},
		{beside: files{"t-expected.csv": "item,balance\n1,7\n"}, want: "t-expected.csv"},

		{beside: files{"topology.yaml": "clusters: [{id: c1, first_item: 1, last_item: 9, nodes: [{id: n1}]}]\ninitial_balance: 10"}, want: "topology.yaml"},
		{beside: files{"t.yml": "clusters: []"}, want: "t.yml"},
		{beside: files{"t.topology.yml": ""}, want: "t.topology.yml"},
		{beside: files{"t.yml": "sections: []\n"}},
		{beside: files{"t.yml": bank}, options: plan.Options{Course: "t.yml"}},
	} {
		t.Chdir(t.TempDir())
		testenv.WriteFiles(t, ".", c.beside)
		testenv.WriteFiles(t, ".", files{"t.csv": "1,(1)\n"})
		p, err := c.options.Read("t.csv")
		if err == nil {
			err = p.Overlooked
		} else if c.options.Unattended {
			t.Errorf("%q: a suite does not open: %v", c.beside, err)
		}
		if (err != nil) != (c.want != "") || err != nil && !strings.HasPrefix(err.Error(), c.want+" looks like") {
			t.Errorf("%q with %q: %v", c.beside, c.options.Args(), err)
		}
	}
}

func TestAStoredRowWithTwoMeaningsStillOpens(t *testing.T) {
	dir, row := t.TempDir(), []byte("1,throughput,,>=1.000\n")
	testenv.WriteFiles(t, dir, map[string]string{plan.TestSetInput: "1,(1)\n"})
	var p plan.Plan
	if err := p.ReadRecorded(dir, filepath.Join(dir, plan.ExpectedInput), row); err != nil || p.Warned != 1 || !p.Expected[0].Holds(1) {
		t.Errorf("stored: %v, warnings %q", err, p.Warnings)
	}
	if err := new(plan.Plan).ReadRecorded(dir, "new.csv", row); err == nil {
		t.Error("a new file with that row is accepted")
	}
}

func TestTheExpectedFileOfASecondDownloadIsNamed(t *testing.T) {
	for _, c := range []struct{ testSet, beside, want string }{
		{"t (1).csv", "t.expected (1).csv", "t.expected (1).csv"},
		{"t(1).csv", "t.expected(1).csv", "t.expected(1).csv"},
		{"t (1).csv", "t.expected.csv", "t.expected.csv"},
		{"t (2).csv", "t.expected (1).csv|t.expected (2).csv|t.expected.csv", "t.expected (2).csv"},
		{"t-2.csv", "t.expected-2.csv", "t.expected-2.csv"},
		{"t copy 2.csv", "t.expected copy 2.csv", "t.expected copy 2.csv"},
		{"t-2.csv", "t.expected.csv", ""},
		{"t (1).csv", "u.expected (1).csv", ""},
		{"t (1).csv", "t (1).expected.csv|t.expected.csv", ""},
	} {
		dir, files := t.TempDir(), map[string]string{c.testSet: "1,(1)\n"}
		for name := range strings.SplitSeq(c.beside, "|") {
			files[name] = "1,balance,1,10\n"
		}
		testenv.WriteFiles(t, dir, files)
		p, err := new(plan.Options).Read(filepath.Join(dir, c.testSet))
		if err != nil {
			t.Fatal(err)
		}
		if p.Overlooked == nil && c.want != "" || p.Overlooked != nil && !strings.HasPrefix(p.Overlooked.Error(), filepath.Join(dir, c.want)+" ") {
			t.Errorf("%s beside %s: %v", c.testSet, c.beside, p.Overlooked)
		}
	}
}
