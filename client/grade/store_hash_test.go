package grade_test

import (
	"strings"
	"testing"
	"time"

	"paxbank/client/grade/store"
)

// The hashes are those of the encoding that 0.13.0 used, with Go 1.26.
func TestHashesOfStoresStayTheSame(t *testing.T) {
	type commands struct {
		Build   string `json:"build,omitempty"`
		Console string
		Env     []string
		Limit   time.Duration
	}
	for want, value := range map[string]any{
		"1b9d888798fc29d2": "José <a> & \"b\"\u2028\n",
		"b4c33471fbd39f7b": "Jos\xe9",
		"f86b8f66a46fd1da": "Jos\uFFFD",
		"eed87468e701558b": `Jos\ufffd`,
		"afc7af8554e87a59": "\xef\xbf\uFFFD\xbd\"\uFFFD",
		"106d9c790ba45d66": commands{Console: "# Jos\xe9", Limit: time.Second},
		"8a7be07f94ad0538": map[string]string{"b": "\xe9", "é<": "", "a": "", "B": ""},
	} {
		if got := store.Hash(value); !strings.HasPrefix(got, want) {
			t.Errorf("%#v has the hash %s, want %s…", value, got, want)
		}
	}
}
