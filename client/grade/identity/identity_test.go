package identity

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"
)

// recognised returns the name of each file's submission and its own name, or - for a file of no site.
func recognised(names []string, metadata map[string]string) string {
	for name := range metadata {
		names = append(names, name)
	}
	found, _ := Recognise(Place{Names: names, Read: func(name string) ([]byte, error) {
		if text, ok := metadata[name]; ok {
			return []byte(text), nil
		}
		return nil, fs.ErrNotExist
	}})
	var all []string
	for _, name := range names[:len(names)-len(metadata)] {
		if r, ok := found[name]; ok {
			all = append(all, fmt.Sprintf("%s:%s", r.ShortName(), r.File))
		} else {
			all = append(all, "-")
		}
	}
	return strings.Join(all, "|")
}

func TestRecognise(t *testing.T) {
	for names, want := range map[string]string{
		"leeann_123_4567_a.zip":                                                      "leeann_123:a.zip",
		"leeann_123_4567_a.zip|wubo_7_45_b.zip|wubo_77_link.html":                    "leeann_123:a.zip|wubo_7:b.zip|wubo_77:",
		"leeann_123_4567_a.zip|wubo_77_450_b.zip|red_team_12_345_c.zip":              "leeann_123:a.zip|wubo_77:b.zip|red_team_12:c.zip",
		"ortizsam_11_101_a.zip|ortizsam_12_102_a.zip":                                "ortizsam_11:a.zip|ortizsam_12:a.zip",
		"anon_aB3xZ_101_a.zip|LATE_anon_Qq9r2_102_a.zip":                             "anon_aB3xZ:a.zip|anon_Qq9r2:a.zip",
		"lab3_2026_110045123_marsh.zip":                                              "-",
		"bank_2026_110045123_marsh.zip|bank_2026_110045987_brandt.zip":               "-|-",
		"marsh_2026_0301_lab.zip|brandt_2026_0302_lab.zip":                           "-|-",
		"ann.zip|bob.zip|cy_2026_0301_final.zip":                                     "-|-|-",
		"Ann Lee_12_assignsubmission_file_|Ann Lee_12__assignsubmission_file_a_b.sh": "Ann Lee_12:|Ann Lee_12:a_b.sh",
		"Default group_assignsubmission_file":                                        "Default group:",
		"12-34 - Ann Lee-Wu - 2026-03-02 2110 - a - b.zip":                           "12-34 - Ann Lee-Wu - 2026-03-02 2110:a - b.zip",
		"12-34 - Red - Ann Lee - 2 mars 2026 21 h 10":                                "12-34 - Red - Ann Lee - 2 mars 2026 21 h 10:",
		// A student cannot hand in for another by the name of a file.
		"leeann_123_4567_x_77_assignsubmission_file.zip|wubo_77_450_b.zip":        "leeann_123:x_77_assignsubmission_file.zip|wubo_77:b.zip",
		"L_al_attempt_2026-03-02-21-10-05_L_bo_attempt_2027-01-01-00-00-00_a.zip": "al_2026-03-02-21-10-05:L_bo_attempt_2027-01-01-00-00-00_a.zip",
	} {
		if got := recognised(strings.Split(names, "|"), nil); got != want {
			t.Errorf("%s: %s, want %s", names, got, want)
		}
	}
}

func TestReceipt(t *testing.T) {
	const prefix = "Lab_3_r_okafor_attempt_2026-03-02-21-10-05"
	receipt := "\ufeffNombre: Rita (Ri) Okafor (r_okafor)\r\n\r\nArchivos:\r\n\tOriginal: my start.sh\r\n\tArchivo: " + prefix + "_my20start.sh\r\n"
	if got := recognised([]string{prefix + "_my20start.sh"}, map[string]string{prefix + ".txt": receipt}); got != "r_okafor_2026-03-02-21-10-05:my start.sh" {
		t.Error(got)
	}
}

func TestBrokenMetadataIsReported(t *testing.T) {
	for text, want := range map[string]string{"a: [": "cannot be read", "submission_2: {}": "lists submission_2"} {
		found, notes := Recognise(Place{Names: []string{"submission_1", gradescopeFile}, Read: func(string) ([]byte, error) { return []byte(text), nil }})
		if len(found) != 1 || !strings.Contains(fmt.Sprint(notes), want) {
			t.Errorf("%q: %v, %q", text, found, notes)
		}
	}
}

func TestBrightspaceTime(t *testing.T) {
	for _, text := range []string{"Mar 2, 2026 910 PM", "02 March, 2026 9_10 p.m.", "2 mars 2026 21 h 10", "2. März 2026 2110", "2.3.2026 2110", "2 de marzo de 2026 910 p. m.", "2026年3月2日 下午910"} {
		if got := brightspaceTime(text); got != "2026-03-02T21:10:00" {
			t.Errorf("%s: %q", text, got)
		}
	}
	for _, text := range []string{"3-2-2026 2110", "2 xyz 2026 2110", "Mar 2, 2026"} {
		if got := brightspaceTime(text); got != "" {
			t.Errorf("%s is taken for %s", text, got)
		}
	}
}

func FuzzRecognise(f *testing.F) {
	f.Add("L_a_attempt_2026-03-02-21-10-05.txt", "submission_1", "Name: A (a)\n")
	f.Add(gradescopeFile, "submission_1", "submission_1:\n  :submitters:\n  - :name: A\n")
	f.Fuzz(func(t *testing.T, a, b, metadata string) {
		found, _ := Recognise(Place{Names: []string{a, b}, Read: func(string) ([]byte, error) { return []byte(metadata), nil }})
		for name, r := range found {
			if r.Site == "" || r.Key == "" || r.ShortName() == "" {
				t.Errorf("%q is read as %+v", name, r)
			}
		}
	})
}
