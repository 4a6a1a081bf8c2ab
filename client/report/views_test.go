package report

import (
	"strings"
	"testing"

	"paxbank/client/record"
)

func TestViewsOfAConsoleShowOnlyWhatWasRead(t *testing.T) {
	var out strings.Builder
	err := PrintViews(&out, &record.Set{Console: &record.Console{}, Views: []record.View{{Ballot: "1.1", Leader: "n1"}}})
	if text := out.String(); err != nil || !strings.Contains(text, "1.1") || strings.Contains(text, "0") {
		t.Errorf("%v:\n%s", err, text)
	}
}
