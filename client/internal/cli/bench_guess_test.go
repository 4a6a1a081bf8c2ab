package cli

import (
	"strings"
	"testing"
)

func TestWrongNumberForBenchGetsTheRightForm(t *testing.T) {
	for typed, want := range map[string]string{
		"--cross 0,50,100":     "write --sweep cross=0,50,100",
		"--cross=0%,50%":       "write --sweep cross=0,50",
		"--clients 1,4,16":     "write --sweep clients=1,4,16",
		"--clusters 2,3":       "write --sweep clusters=2,3",
		"--rate 100,200":       "write --sweep rate=100,200",
		"--cross 0 50 100":     "write --sweep cross=0,50,100",
		"--cross 50%":          "write --cross 50",
		"--read 12.5%":         "write --read 12.5",
		"--rate 500/s":         "write --rate 500",
		"--rate 10,000":        "write --rate 10000",
		"--transactions 2,500": "one number, written without commas",
		"--rate 5k":            `"5k" is not a number`,
		"--clients 1.5":        `"1.5" is not a whole number`,
	} {
		parser, _ := testParser(t)
		args := strings.Fields("bench " + typed)
		_, err := parser.Parse(args)
		if err == nil {
			t.Fatalf("%s is accepted", typed)
		}
		if got := plainUsage(err, parser.Model.Node, args); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q in it", typed, got, want)
		}
	}
}
