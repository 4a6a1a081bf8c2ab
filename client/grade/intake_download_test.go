package grade_test

import (
	"archive/tar"
	"archive/zip"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/grade/intake"
	"paxbank/internal/testenv"
)

func TestDownloadThatCannotBeReadWhole(t *testing.T) {
	var large, deflate64 strings.Builder
	headers, raw := tar.NewWriter(&large), zip.NewWriter(&deflate64)
	if err := headers.WriteHeader(&tar.Header{Name: "ann/data", Size: 64<<30 + 1}); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"ann/main.go", "bob/main.go"} {
		if _, err := raw.CreateRaw(&zip.FileHeader{Name: name, Method: 9}); err != nil {
			t.Fatal(err)
		}
	}
	if err := raw.Close(); err != nil {
		t.Fatal(err)
	}
	whole := testenv.TarGz(t, files{"ann/main.go": "", "bob/main.go": "", "cy/main.go": strings.Repeat("0123456789", 100_000)})
	for archive, want := range map[string]string{large.String(): "the limit is 64 GiB", deflate64.String(): "Deflate64", whole[:len(whole)/2]: "damaged"} {
		path := filepath.Join(t.TempDir(), "all.tar")
		if err := os.WriteFile(path, []byte(archive), 0o644); err != nil {
			t.Fatal(err)
		}
		if _, _, err := intake.Collect([]string{path}, intake.BulkAuto, intake.Known{}); err == nil || !strings.Contains(err.Error(), "all.tar is refused") || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func TestStudentCannotHandInAClass(t *testing.T) {
	project := testenv.Zip(t, files{"main.go": ""})
	class := testenv.Zip(t, files{"leeann_11_101_a.zip": project, "wubo_12_102_a.zip": project})
	for want, handedIn := range map[string]files{
		"ann|bob|eve":            {"ann.zip": project, "bob.zip": project, "eve.zip": class},
		"eve_13|ngcy_14":         {"eve_13_103_a.zip": class, "ngcy_14_104_a.zip": project},
		"late|leeann_11|wubo_12": {"all.zip": class, "late.zip": project},
	} {
		var names []string
		for _, s := range collect(t, handedIn, intake.BulkAuto) {
			names = append(names, s.Name)
		}
		if got := strings.Join(names, "|"); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestOneSubmissionOverItsLimit(t *testing.T) {
	class := testenv.TarGz(t, files{"ann/main.go": strings.Repeat("0", 1<<20), "bob/main.go": "b", "bob/same": "-> main.go"})
	found := collect(t, files{"all.tgz": class}, intake.BulkAuto)
	defer found[0].Release()
	if _, _, err := found[0].Unpack(t.TempDir(), small); !errors.Is(err, intake.ErrTooLarge) {
		t.Errorf("ann: %v", err)
	}
	if dir, _, err := found[1].Unpack(t.TempDir(), small); err != nil || testenv.ReadFile(t, dir, "same") != "b" {
		t.Errorf("bob: %v", err)
	}
}

func TestFilesGetBackTheirNames(t *testing.T) {
	const ann = "leeann_11_"
	for want, handedIn := range map[string]files{
		"Makefile start.sh":          {ann + "101_start-1.sh": "", ann + "102_Makefile-2": ""},
		"start.sh":                   {ann + "101_start.sh": "old", "leeann_LATE_11_109_start-1.sh": ""},
		"run.sh":                     {ann + "101_run.sh": "old", ann + "109_run-1.sh": ""},
		"lab-3.py":                   {ann + "101_lab-3.py": ""}, // the suite has that name
		"node-1.conf start.sh":       {ann + "101_node-1.conf": "", ann + "102_start.sh": "cat node-$1.conf"},
		"part-1.py part-2.py":        {ann + "101_part-1.py": "", ann + "102_part-2.py": ""},
		"a_b.sh":                     {"Ann Lee_12_assignsubmission_file_a_b.sh": ""},
		"main.go":                    {"12-34 - Ann Lee - Oct 5, 2025 1159 PM - main.go": ""},
		"main-1.go, from Blackboard": {"L_al_attempt_2025-10-05-23-59-01_main-1.go": ""},
	} {
		s := collect(t, handedIn, intake.BulkAuto)[0]
		s.Commands = "python3 lab-3.py"
		dir, _, err := s.Unpack(t.TempDir(), small)
		if want, _, _ = strings.Cut(want, ","); err != nil || listFiles(t, dir) != want || testenv.ReadFile(t, dir, strings.Fields(want)[0]) != "" {
			t.Errorf("%v: %s, %v; want %s", handedIn, listFiles(t, dir), err, want)
		}
	}
}
