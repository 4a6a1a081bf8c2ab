package suite

import (
	"bytes"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/grade/gradetest"
)

func TestRecordingGetsNothingHidden(t *testing.T) {
	const secret, open = `"(1717, 1818, 3)","[S1, S2, S4, S9]"`, `"(11, 12, 3)","[S1, S2, S4, S9]"`
	files := map[string]string{
		"secret.csv": "1," + secret, "open.csv": "1," + open, "rows.csv": "1717,1818,3\n",
		"both.csv": "1," + secret + "\n2," + open + "\n3," + secret + "\n",
	}
	for sections, want := range map[string]string{
		"{testset: secret.csv, commands: hidden}, {testset: open.csv}":                   "1," + open,
		"{testset: secret.csv, visibility: after_due_date}, {testset: open.csv}":         "1," + open,
		"{testset: both.csv, sets: 2}, {name: b, testset: both.csv, visibility: hidden}": "1," + open,
		"{testset: secret.csv, commands: hidden}":                                        `1,"(411, 412, 3)","[S1, S2, S3`,
		"{testset: rows.csv, visibility: hidden, course: ucsb-271-2025}":                 "411,412,3\n",
	} {
		dir := t.TempDir()
		files["suite.yaml"] = "sections: [" + sections + "]"
		gradetest.Write(t, dir, files)
		s, err := Read(filepath.Join(dir, "suite.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		p, err := s.ConsolePlan()
		if err != nil {
			t.Fatal(err)
		}
		o := operator.OptionsFor(p, nil)
		all := fmt.Sprint(string(o.TestSet), p.Sets[0].Set, p.File.Sets)
		if !strings.HasPrefix(all, want) || strings.Contains(all, "1717") || !HidesSets(s) {
			t.Errorf("%s: the sitting gets %s", sections, all)
		}
		c, err := transcript.NewCalibration(p.File, o.TestSet, o.Topology, false)
		if err != nil || bytes.Contains(c.File(&transcript.Console{}), []byte("Set Number")) {
			t.Errorf("%s: its calibration has lost the dialect: %v", sections, err)
		}
	}
}
