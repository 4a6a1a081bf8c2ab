package onconsole

import (
	"testing"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/record"
)

func TestASearchThatRanOutIsUnknown(t *testing.T) {
	v := &Evidence{Set: &record.Set{}, Index: &indexed.Index{}}
	if open := searchGaveUp(v, &Solution{Unsettled: []*witness.Problem{{}}}); open.Verdict != result.Unknown {
		t.Errorf("a search that ran out gives %+v", open)
	}
}
