package grade_test

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/client/grade/roster"
)

func TestWorksheetInAnyLanguage(t *testing.T) {
	const english = `Identifier,Full name,Status,Grade,Maximum Grade,Grade can be changed,` +
		`Last modified (submission),Online text,Last modified (grade),Feedback comments
Participant 1,A,Draft (not submitted),,10,Yes,TIME,-,-,-
Participant 2,B,Submitted for grading - 2 days 3 hours late,,10,Yes,TIME,-,-,-
Participant 3,C,Submitted for grading - until: TIME,,10,No,TIME,-,TIME,-
Participant 4,D,Reopened - 2 days 3 hours late,,10,Yes,TIME,-,-,-
Participant 5,E,Reopened,4,10,Yes,TIME,-,TIME,-
Participant 6,F,No submission - overdue: 2 days,5,10,No,-,-,TIME,-
`
	const want = "remark; late; locked; remark; remark; "
	for _, words := range [][]string{
		{"TIME", "26 December 2026 8:33 PM"},
		{
			"TIME", "26. Dezember 2026 20:33", "Grade", "Bewertung", "Last modified", "Zuletzt geändert", ",No,", ",Nein,",
			"Submitted for grading", "Abgegeben", "Draft", "Entwurf", "2 days 3 hours late", "2 Tage später",
		},
		{
			"TIME", "26 décembre 2026 20h33", "Grade", "Note", "Last modified", "Modification", "Status", "Statut",
			",No,", ",Non,", "Submitted for grading", "Remis", "2 days 3 hours late", "en retard de 2 jours",
		},
	} {
		translate := strings.NewReplacer(words...).Replace
		r, err := roster.Parse("ws.csv", []byte(translate(english)), roster.Options{Key: roster.DefaultKey, Column: "Lab", Default: true})
		if err != nil {
			t.Fatal(err)
		}
		var folders, got []string
		for i, name := range "ABCD" {
			folders = append(folders, fmt.Sprintf("%c_%d_assignsubmission_file", name, i+1))
		}
		for _, m := range r.Fill(rosterClass("", folders...), roster.Latest, nil) {
			text := ""
			for word, holds := range map[string]bool{"remark": m.SiteStatus != "", "late": m.Late, "locked": m.Locked} {
				if holds {
					text += word
				}
			}
			got = append(got, text)
		}
		if strings.Join(got, "; ") != want {
			t.Errorf("%s: %q, want %s", words[1], got, want)
		}
		var upload strings.Builder
		wantUpload := translate("Identifier,Grade,Last modified (grade)\n" +
			"Participant 1,1,-\nParticipant 2,2,-\nParticipant 3,3,TIME\nParticipant 4,4,-\n")
		if err := r.WriteUpload(&upload); err != nil || upload.String() != wantUpload {
			t.Errorf("%s%v", &upload, err)
		}
	}
}
