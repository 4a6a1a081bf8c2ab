package shell

import (
	"strings"
	"testing"
)

func TestSplit(t *testing.T) {
	for line, want := range map[string]string{
		`server --id {id}`:        `server|--id|{id}`,
		`  a   b	c `:              `a|b|c`,
		`sh -c 'x "y" $z'`:        `sh|-c|x "y" $z`,
		`a "b 'c' \"d\" \n" e\ f`: `a|b 'c' "d" \n|e f`,
		`a''b "" c`:               `ab||c`,
		`java -jar "my node.jar"`: `java|-jar|my node.jar`,
		`'not closed`:             `error: a ' quote is not closed`,
		`"not closed`:             `error: a " quote is not closed`,
		`backslash \`:             `error: it ends in a backslash`,
		``:                        `error: it is empty`,
	} {
		words, err := Split(line)
		got := strings.Join(words, "|")
		if err != nil {
			got = "error: " + err.Error()
		}
		if got != want {
			t.Errorf("Split(%q) = %s, want %s", line, got, want)
		}
	}
}
