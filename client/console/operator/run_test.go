package operator

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/console/transcript"
)

func TestOnlyShortAnswersOfTheClientStayInTheLog(t *testing.T) {
	const between = "(1, 2, 3) committed\n"
	var r Run
	r.Outdate([]transcript.Part{
		{Text: "n1: 7\n" + between, Asked: true},
		{Text: "n2: 7\n", File: "n2.log", Asked: true},
		{Text: strings.Repeat("x", maxOldAnswer), Asked: true},
	})
	if want := []transcript.Part{{Text: "n1: 7\n" + between}}; !slices.Equal(r.Log, want) {
		t.Errorf("the log has %+.40v, want %+v", r.Log, want)
	}
}
