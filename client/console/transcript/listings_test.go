package transcript

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// n1 lists a transfer, n2 lists nothing, and n3 could not be asked. So only n2 shows the initial balances.
func TestColumnsWithoutRowsAreAnEmptyTable(t *testing.T) {
	set := &testset.Set{Commands: []testset.Command{{Kind: testset.Transfer, From: 21, To: 22, Amount: 3}}}
	titles := []string{"Node n#", "Server # (id: #)", "== replica n# [ID #] ==", "n#:", "Database of S#"}
	layouts := []struct{ columns, rows string }{
		{"+---+\n| Key | Balance |\n+---+\n", "| 21 | 7 |\n| 22 | 13 |\n"},
		{"Account\tAmount\n", "21\t7\n22\t13\n"},
		{"Item Balance\n", "21 7\n22 13\n"},
	}
	// Each has the title and the columns.
	failures := []string{"%s unreachable\n%s", "%s\nrpc error\n%s", "%s\n%serror: no answer\n"}
	for _, title := range titles {
		of := func(node string) string { return strings.ReplaceAll(title, "#", node) }
		for _, l := range layouts {
			for _, failure := range failures {
				text := of("1") + "\n" + l.columns + l.rows + of("2") + "\n" + l.columns + fmt.Sprintf(failure, of("3"), l.columns)
				for changedOnly, want := range map[bool]string{true: "n1:7 n2:10", false: "n1:7"} {
					shown := (&Console{ChangedOnly: changedOnly}).ReadSet([]Part{{Text: text, Asked: true}}, set, topology.Default())
					var got []string
					for _, b := range shown.Balances {
						if b.Item == 21 {
							got = append(got, fmt.Sprintf("%s:%d", b.Node, b.Balance))
						}
					}
					if strings.Join(got, " ") != want {
						t.Errorf("only changed items: %t; got %v, want %s from\n%s", changedOnly, got, want, text)
					}
				}
			}
		}
	}
}

func TestFailedQuestionForAnItemSaysNothingAboutALaterTable(t *testing.T) {
	failed := Part{Text: "timeout\n", Item: "21", Node: "n2", Asked: true}
	tables := Part{Text: "Node n1\nItem Balance\n21 7\n22 13\nNode n2\nItem Balance\n", Asked: true}
	if got, want := read(&Console{ChangedOnly: true}, failed, tables), "n1/21=7 n1/22=13 n2/21=10 n2/22=10"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
