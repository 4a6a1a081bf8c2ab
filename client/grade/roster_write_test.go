package grade_test

import (
	"cmp"
	"strings"
	"testing"

	"paxbank/client/grade/roster"
)

func TestWhatIsWritten(t *testing.T) {
	for name, c := range map[string]struct{ export, column, upload string }{
		"Canvas keeps its columns up to Section": {
			export: "Student,ID,SIS Login ID,Section,Notes,Lab 2 (7),Lab 3 (8),Final Score\nPoints Possible,,,,,5,10,(read only)\nAnn,41,alee,A,x,\"4,50\",,90\nBo,42,bwu,A,,,3,9\n",
			upload: "Student,ID,SIS Login ID,Section,Lab 3 (8)\nPoints Possible,,,,10\nAnn,41,alee,A,\"7,5\"\n",
		},
		"Canvas reads no tabs": {
			export: "Student\tID\tSIS Login ID\tSection\tLab 3 (8)\n\t\t\t\t\nLee, Ann\t41\talee\tA\t\n",
			upload: "Student,ID,SIS Login ID,Section,Lab 3 (8)\n,,,,\n\"Lee, Ann\",41,alee,A,7.5\n",
		},
		"nor does Moodle": {
			export: "Identifier\tEmail address\tGrade\tLast modified (grade)\nParticipant 41\talee@example.edu\t\t-\n",
			upload: "Identifier,Grade,Last modified (grade)\nParticipant 41,7.5,-\n",
		},
		"Blackboard keeps its tabs": {
			export: "Last Name\tFirst Name\tUsername\tLab 3 [Total Pts: 10 Score] |5\nLee\tAnn\talee\t\n",
			upload: "Last Name\tFirst Name\tUsername\tLab 3 [Total Pts: 10 Score] |5\nLee\tAnn\talee\t7.5\n",
		},
		"a semicolon with decimal points": {
			export: "Login;Lab 2\nalee;4.5\n", upload: "Login;Lab 3\nalee;7.5\n",
		},
		"empty rows stay": {
			export: "Lab 3,TYPE\r\n\"\"\r\nDisplay ID,ID,Last Name,grade,late\r\n,,,,\r\nalee,alee,\"Lee\r\n\r\nx\",,no\r\n\r\n", column: "grade",
			upload: "Lab 3,TYPE\r\n\"\"\r\nDisplay ID,ID,Last Name,grade\r\n,,,\r\nalee,alee,\"Lee\r\n\r\nx\",7.5\r\n\r\n",
		},
		"Brightspace keeps its last column": {
			export: "Username,Email,Lab 2 Points Grade <Numeric MaxPoints:5>,Lab 3 Points Grade <Numeric MaxPoints:9>,End-of-Line Indicator\n#alee,a@example.edu,4,,#\n#bwu,,,,#\n",
			upload: "Username,Lab 3 Points Grade <Numeric MaxPoints:9>,End-of-Line Indicator\n#alee,7.5,#\n",
		},
		"Moodle's worksheet keeps three columns": {
			export: "Identifier,Email address,Grade,Last modified (grade)\nParticipant 41,alee@example.edu,,-\n",
			upload: "Identifier,Grade,Last modified (grade)\nParticipant 41,7.5,-\n",
		},
		"the worksheet in another language": {
			export: "ID,E-Mail,Bewertung,Bestwertung,Zuletzt\nTeilnehmer/in41,alee@example.edu,,\"10,00\",-\n",
			upload: "ID,Bewertung,Zuletzt\nTeilnehmer/in41,\"7,5\",-\n",
		},
		"a score that is not posted": {
			export: "Last Name,First Name,Username,Lab 3 [Total Pts: 10 Score] |5\nLee,Ann,alee,\"Bereit(4,00)\"\n",
			upload: "Last Name,First Name,Username,Lab 3 [Total Pts: 10 Score] |5\nLee,Ann,alee,\"7,5\"\n",
		},
		"an exemption with a score": {
			export: "Last Name,First Name,Username,Lab 3 [Total Pts: 10 Score] |5\nLee,Ann,alee,Exempt(4.00)\n",
			upload: "Last Name,First Name,Username,Lab 3 [Total Pts: 10 Score] |5\n",
		},
	} {
		r, err := roster.Parse("export.csv", []byte(c.export), roster.Options{Key: roster.DefaultKey, Column: cmp.Or(c.column, "Lab 3"), Default: c.column == ""})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		r.Replaceable = map[string][]string{"alee": {"4"}}
		r.Fill([]roster.Submission{{Name: "alee", Score: "7.5"}}, roster.Latest, nil)
		var upload strings.Builder
		if err := r.WriteUpload(&upload); err != nil {
			t.Fatal(err)
		}
		if upload.String() != c.upload {
			t.Errorf("%s:\n%q", name, &upload)
		}
	}
}
