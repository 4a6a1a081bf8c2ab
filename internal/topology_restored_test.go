package internal_test

import (
	"strings"
	"testing"

	"paxbank/internal/topology"
)

func TestARestoredBankHasEveryItemAndAllItsMoney(t *testing.T) {
	const bank = `clusters:
  - {nodes: [n1], first_item: 1, last_item: 2}
  - {nodes: [n2], first_item: 3, last_item: 3}
balances: {1: 20}
restored_balances: `

	restored, err := topology.ParseYAML("f.yaml", []byte(bank+"{1: 13, 2: 10, 3: 17}"))
	if err != nil || restored.Balance(1) != 13 || restored.Balance(3) != 17 {
		t.Fatalf("got %+v, %v", restored, err)
	}

	for backup, want := range map[string]string{
		"":                      "f.yaml:5: the backup is incomplete: restored_balances has 0 of the 2 items of cluster c1",
		"{1: 20, 2: 10}":        "0 of the 1 items of cluster c2",
		"{1: 13, 2: 10, 3: 10}": "add up to 33, but the bank has 40",
	} {
		if _, err := topology.ParseYAML("f.yaml", []byte(bank+backup)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", backup, err, want)
		}
	}
}
