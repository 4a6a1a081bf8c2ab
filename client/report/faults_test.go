package report

import (
	"strings"
	"testing"

	"paxbank/client/record"
)

func TestFaultsTextSaysWhetherLinksWereCut(t *testing.T) {
	enforced := &record.Set{Enforcement: &record.Enforcement{Enforced: true}}
	cut := &record.Set{Enforcement: &record.Enforcement{Cut: true, Why: "node n1 uses UDP port 9"}}
	direct := &record.Set{Enforcement: &record.Enforcement{Why: "the nodes connect directly"}}
	for want, sets := range map[string][]*record.Set{
		"paxbank cut the links of failed nodes, so no other node could reach them.":                                {enforced},
		"paxbank cut the links of failed nodes, but they may have had other connections: node n1 uses UDP port 9.": {enforced, cut},
		"paxbank cut the links of failed nodes in 2 sets. In 1 other set, paxbank did not cut":                     {enforced, cut, direct},
		"Failed nodes were asked to disconnect; paxbank did not cut":                                               {direct},
	} {
		if got := faultsText(sets); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
