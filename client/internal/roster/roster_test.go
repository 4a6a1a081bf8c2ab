package roster

import (
	"fmt"
	"io"
	"strings"
	"testing"
)

func TestFill(t *testing.T) {
	type scores = map[string]string
	for _, c := range []struct {
		in         string
		scores     scores
		want, left string
	}{
		{
			"Student,ID,Lab 3 (47),Lab 30 (48)\r\nPoints Possible,,10,5\r\n\"Lee, Ann \"\"Al\"\"\",123,,4\r\nO’Neil (Bo,12,3,\r\nCy,007,,\r\n",
			scores{"leeann_123": "7.5", "cy_7": "", "di_9": "1"},
			"Student,ID,Lab 3 (47),Lab 30 (48)\r\nPoints Possible,,10,5\r\n\"Lee, Ann \"\"Al\"\"\",123,7.5,4\r\nO’Neil (Bo,12,3,\r\nCy,007,,\r\n", "{[12] [di_9] [cy_7] []}",
		},
		{"Title\nid;x\nM\xfcller\n", scores{"mu\u0308ller": "7.5"}, "\ufeffTitle\nid;x;Lab 3\nMüller;;7,5\n", "{[] [] [] []}"},
		{"ID\nParticipant 12\n#bo\ncy@example.com\n", scores{"Ann Lee_12": "1", "Bo": "2", "cy": "0"}, "ID,Lab 3\nParticipant 12,1\n#bo,2\ncy@example.com,0\n", "{[] [] [] []}"},
		{"ID\nann\nann-lee\n", scores{"lab-3-ann-lee": "1", "lab-3-bo": "2"}, "ID,Lab 3\nann,\nann-lee,1\n", "{[ann] [lab-3-bo] [] []}"},
		{"ID\n\"Lee, Ann\"\n\"Wu, Bo\"\n70.0\n", scores{"leeann_123": "1", "Bo Wu_12": "2", "cy_70": "3"}, "ID,Lab 3\n\"Lee, Ann\",1\n\"Wu, Bo\",2\n70.0,3\n", "{[] [] [] []}"},
		{"ID\n\"Lee, Ann\"\n\"Le, Eann\"\n", scores{"leeann_1": "1"}, "ID,Lab 3\n\"Lee, Ann\",\n\"Le, Eann\",\n", "{[] [] [] [Lee, Ann (leeann_1) Le, Eann (leeann_1)]}"},
		{"ID\nann\nann_lee\n", scores{"ann_lee": "1"}, "ID,Lab 3\nann,\nann_lee,1\n", "{[ann] [] [] []}"},
		{"ID\nann\nbo\nbo\n", scores{"ann": "1", "ann (2)": "2", "bo": "3"}, "ID,Lab 3\nann,\nbo,\nbo,\n", "{[] [] [] [ann (ann or ann (2)) bo (bo) bo (bo)]}"},
	} {
		r, err := Parse("r.csv", []byte(c.in), "ID", "Lab 3")
		if err != nil {
			t.Fatal(err)
		}
		_, left := r.Fill(c.scores)
		var out strings.Builder
		if err := r.Write(&out); err != nil || out.String() != c.want || fmt.Sprint(left) != c.left {
			t.Errorf("%q, %v, %v\nwant %q, %s", &out, left, err, c.want, c.left)
		}
	}
}

func TestBadRosters(t *testing.T) {
	for in, want := range map[string]string{
		"": "no column", "Name,Login\n": `it has ["Name" "Login"]`, "ID,id\n": "several", "ID,Lab 3 (1),Lab 3 (2)\n": "whole heading", "PK\x03\x04\x00": "not text",
	} {
		if _, err := Parse("r.csv", []byte(in), "ID", "Lab 3"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", in, err, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add("x,ID\n1,ann\n2\n")
	f.Fuzz(func(t *testing.T, in string) {
		if r, err := Parse("r.csv", []byte(in), "ID", "Score"); err == nil {
			if filled, _ := r.Fill(map[string]string{"ann": "1"}); filled > 1 || r.Write(io.Discard) != nil {
				t.Errorf("one score was filled in %d times, or not written", filled)
			}
		}
	})
}
