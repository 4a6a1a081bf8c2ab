package grade_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/grade/intake"
	"paxbank/internal/testenv"
)

type files = map[string]string

var small = intake.Limits{Bytes: 10_000, Files: 20}

func collect(t *testing.T, handedIn files, bulk intake.Bulk) []intake.Submission {
	t.Helper()
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, handedIn)
	paths, _ := filepath.Glob(filepath.Join(dir, "*"))
	submissions, _, err := intake.Collect(paths, bulk, intake.Known{})
	if err != nil {
		t.Fatal(err)
	}
	return submissions
}

func listFiles(t *testing.T, dir string) string {
	t.Helper()
	var names []string
	if err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			names = append(names, name)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return strings.Join(names, " ")
}

// Every submission of every layout has its name, and main.go at its top.
func TestLayouts(t *testing.T) {
	code := files{"lab3/main.go": "", "__MACOSX/lab3/._main.go": "", "report.pdf": ""}
	zip, tar := testenv.Zip(t, code), testenv.TarGz(t, code)
	download := func(f files) files { return files{"all.zip": testenv.Zip(t, f)} }
	for _, c := range []struct {
		handedIn files
		want     string
	}{
		{files{"ann.zip": zip, "bob.tar.gz": tar, "cy/main.go": "", "di/x.zip": tar, "__MACOSX/._a": "", "index.html": ""}, "ann|bob|cy|di"},
		{files{"ann/main.go": "", "ann.zip": zip}, "ann|ann"},
		{files{"ann.zip": testenv.Zip(t, files{"main.go": "", "a/a.go": "", "b/b.go": ""})}, "ann"},
		{files{"ann.zip": testenv.Zip(t, files{"code.zip": zip, "report.zip": testenv.Zip(t, files{"r.pdf": ""})})}, "ann"},
		{files{"all.tgz": testenv.TarGz(t, files{"class/ann/main.go": "", "class/bob.zip": zip})}, "ann|bob"},
		{download(files{"M\x81ller.zip": zip, `bob\lab\main.go`: "", "notes.txt": ""}), "Müller|bob"},
		{download(files{"leeann_123_4567_lab3.zip": zip, "leeann_123_4568_report.pdf": "", "wubo_LATE_77_4569_lab3.tar-1.gz": tar}), "leeann_123|wubo_77"},
		{download(files{"Ann Lee_12_assignsubmission_file_/a.zip": zip, "Ann Lee_12_assignsubmission_onlinetext_/t.html": ""}), "Ann Lee_12"},
		{download(files{"Lab 3_alee_attempt_2025-10-05-23-59-01_a.zip": zip, "Lab 3_alee_attempt_2025-10-05-23-59-01.txt": ""}), "alee_2025-10-05-23-59-01"},
		{download(files{"12-34 - Ann Lee - Oct 5, 2025 1159 PM/a.zip": zip, "index.html": ""}), "12-34 - Ann Lee - Oct 5, 2025 1159 PM"},
		{download(files{"export/submission_1/main.go": "", "export/submission_metadata.yml": ""}), "submission_1"},
	} {
		var names []string
		for _, s := range collect(t, c.handedIn, intake.BulkAuto) {
			names = append(names, s.Name)
			dir, _, err := s.Unpack(t.TempDir(), small)
			if err == nil {
				_, err = os.Stat(filepath.Join(dir, intake.Unwrap(dir, ""), "main.go"))
			}
			if err != nil {
				t.Errorf("%s: %v", s.Name, err)
			}
		}
		if got := strings.Join(names, "|"); got != c.want {
			t.Errorf("submissions %s, want %s", got, c.want)
		}
	}
	two := testenv.Zip(t, files{"x.zip": zip, "y.zip": zip})
	for bulk, want := range map[intake.Bulk]int{intake.BulkAuto: 2, intake.BulkYes: 4} {
		if got := collect(t, files{"a.zip": two, "b.zip": two}, bulk); len(got) != want {
			t.Errorf("bulk %s: %v, want %d submissions", bulk, got, want)
		}
	}
}

func TestBadArchives(t *testing.T) {
	nested := testenv.Zip(t, files{"main.go": ""})
	const mostArchives = 3 // around a project
	for range mostArchives {
		nested = testenv.Zip(t, files{"a.zip": nested})
	}
	for archive, want := range map[string]string{
		"": "damaged", "Rar!\x1a\x07": "not a zip", nested[:len(nested)/4]: "damaged", nested: "more than 3 deep",
		testenv.Zip(t, files{"zeros": strings.Repeat("0", 1<<20)}):         "too large",
		testenv.TarGz(t, files{"zeros": strings.Repeat("0", 1<<20)}):       "too large",
		testenv.Zip(t, files{strings.Repeat("d/", 30) + "f": "", "g": ""}): "too many files",
		testenv.TarGz(t, files{"a": "-> .", "a/b": "-> ..", "b/out": ""}):  "a.zip: ",
	} {
		scratch := t.TempDir()
		if _, _, err := collect(t, files{"a.zip": archive}, intake.BulkAuto)[0].Unpack(scratch, small); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
		if _, err := os.Stat(filepath.Join(scratch, "out")); err == nil {
			t.Error("an entry left its folder")
		}
	}
}

func TestNoEntryLeavesItsFolder(t *testing.T) {
	outside := t.TempDir()
	archive := testenv.TarGz(t, files{"../up": "", outside + "/abs": "", "link": "-> " + outside, "link/f": "", "main.go": "", "same": "-> main.go"})
	dir, notes, err := collect(t, files{"a.tgz": archive}, intake.BulkAuto)[0].Unpack(t.TempDir(), small)
	if err != nil {
		t.Fatal(err)
	}
	if got := listFiles(t, dir); got != "link/f main.go same" || listFiles(t, outside) != "" || !strings.Contains(strings.Join(notes, "\n"), "../up") {
		t.Errorf("unpacked %s, notes %q", got, notes)
	}
}

func TestUnwrap(t *testing.T) {
	for _, c := range []struct{ file, commands, want string }{
		{"a/b/main.go", "go build .", "a/b"},
		{"bank/main.go", "go build -o bank .\n./bank {id}", "bank"},
		{"bank/main.go", "go build ./bank", "."},
		{"lab/bank/Makefile", "make -C bank", "lab"},
		{"bank/bank/node.py", "python3 bank/node.py", "bank"},
		{"src/Main.java", "make", "."},
	} {
		dir := t.TempDir()
		testenv.WriteFiles(t, dir, files{c.file: "", "README.md": ""})
		if got := intake.Unwrap(dir, c.commands); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestRepair(t *testing.T) {
	dir := t.TempDir()
	untouched := files{"data.csv": "a\r\n", "main.rs": "#![allow(unused)]\r\n", "packed.sh": "#!/bin/sh\n\x00\r\n"}
	testenv.WriteFiles(t, dir, untouched)
	testenv.WriteFiles(t, dir, files{"start": "\ufeff#!/bin/sh\r\necho ok\r\n", "._Main.java": ""})
	notes, err := intake.Repair(dir)
	want := "converted from Windows line endings: start|made executable: packed.sh, start|removed system files: ._Main.java"
	if err != nil || strings.Join(notes, "|") != want {
		t.Errorf("%q, %v", notes, err)
	}
	if out := testenv.Run(t, dir, "sh", "start"); out != "ok\n" {
		t.Errorf("the script printed %q", out)
	}
	for name, text := range untouched {
		if testenv.ReadFile(t, dir, name) != text {
			t.Errorf("%s was changed", name)
		}
	}
}

func FuzzArchive(f *testing.F) {
	f.Add(testenv.Zip(f, files{"a/main.go": "", "b.zip": ""}))
	f.Add(testenv.TarGz(f, files{"a/main.go": "", "b": "-> a"}))
	f.Fuzz(func(t *testing.T, archive string) {
		for _, s := range collect(t, files{"a.zip": archive}, intake.BulkAuto) {
			scratch := t.TempDir()
			if dir, _, err := s.Unpack(scratch, small); !filepath.IsLocal(s.Name) || err == nil && filepath.Dir(dir) != scratch {
				t.Errorf("%q was unpacked to %s", s.Name, dir)
			}
		}
	})
}

func TestAFolderOfProjectsGetsAHint(t *testing.T) {
	for hint, content := range map[bool]files{
		true:  {"class/ann/bank.py": "", "class/bob.zip": "", "class/notes.txt": ""},
		false: {"class/client/main.go": "", "class/server/main.go": "", "class/paxos/paxos.go": ""},
	} {
		dir := t.TempDir()
		testenv.WriteFiles(t, dir, content)
		found, notes, err := intake.Collect([]string{filepath.Join(dir, "class")}, intake.BulkAuto, intake.Known{})
		if err != nil || len(found) != 1 || strings.Contains(strings.Join(notes, ""), "class/*") != hint {
			t.Errorf("%v: %d submissions, %q, %v", content, len(found), notes, err)
		}
	}
}
