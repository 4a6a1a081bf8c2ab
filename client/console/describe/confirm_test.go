package describe

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

// tryBank runs the first set of its file. `habit` is called first, and only for a file that paxbank has made.
const tryBank = `file=$1 ran=0 prompt='> '
habit() { %s; }
while printf "$prompt"; read word item; do case $word in
go) ran=1; [ -s $file ] && habit;;
sync) ran=1;;
show) (grep '^1,' $file || echo '1,(21,22,3)') |
	awk -F '[(), "]+' -v i=$item -v ran=$ran '{ print "n1: " 10 + ran * $4 * (($3 == i) - ($2 == i)) }';;
esac; done`

func TestPaxbankTakesOver(t *testing.T) {
	t.Parallel()
	testenv.Long(t)
	type lines = [][2]string
	const handedOver = "The keyboard is yours"
	works := [2]string{"The description works", endOfInput}
	for name, c := range map[string]struct {
		habit string
		help  lines
		want  string
	}{
		"by itself": {":", lines{works}, "next: go "},
		"a new question": {"printf 'Run 2 rows? '; read yes",
			lines{{handedOver, "y"}, works}, `'Run \d+ rows\?\s*$': 'y'`},
		"another prompt":   {"prompt='next: '", lines{{handedOver, "@ go"}, works}, `prompt: 'next:\s*$|^> '`},
		"a missing line":   {"ran=0", lines{{handedOver, "sync\nshow 1\n@ go"}, works}, "next: [go, sync]"},
		"the person skips": {"sleep 100", lines{{"skips this", endOfInput}}, "confirmed: no"},
		"it crashes":       {"exit 3", lines{{"exit status 3", endOfInput}}, "confirmed: no"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			testenv.Need(t, "awk")
			testenv.WriteFiles(t, f.work, map[string]string{"bank.sh": fmt.Sprintf(tryBank, c.habit)})
			draft := &Draft{Base: "start: sh bank.sh {testset}\nsettle: 100ms\nready: 100ms\n"}
			session := lines{{"> ", "go"}, {"> ", "show 22"}, {"want 13", endOfInput}}
			s, seen, err := f.hold(draft, append(session, c.help...)...)
			if err != nil {
				t.Fatalf("%v:\n%s", err, seen)
			}
			p, confirmed := s.Result()
			if text := p.YAML(""); !strings.Contains(text, c.want) || confirmed == p.Console.Unconfirmed {
				t.Errorf("confirmed: %v\n%s\n%s", confirmed, text, seen)
			}
		})
	}
}

// keyBank has two keys that seem to run a set. In the test set that paxbank makes, only c does.
const keyBank = `file=$1 ran=0
while printf 'a) Process transfers\nb) Balance\nc) Next set\nKey: '; read key item; do case $key in
a) [ -s $file ] || ran=1;;
c) ran=1;;
b) (grep '^1,' $file || echo '1,(21,22,3)') |
	awk -F '[(), "]+' -v i=$item -v ran=$ran '{ print "n1: " 10 + ran * $4 * (($3 == i) - ($2 == i)) }';;
esac; done`

func TestOtherKeysAreTriedBeforeThePersonIsAsked(t *testing.T) {
	t.Parallel()
	testenv.Long(t)
	f := newFixture(t)
	testenv.Need(t, "awk")
	testenv.WriteFiles(t, f.work, map[string]string{"bank.sh": keyBank})

	draft := &Draft{Base: "start: sh bank.sh {testset}\nsettle: 100ms\nready: 100ms\ndeadline: 2s\n"}
	s, seen, err := f.hold(draft, [2]string{"Key: ", "a"}, [2]string{"Key: ", "b 22"}, [2]string{"want 13", endOfInput},
		[2]string{"The keyboard is yours", endOfInput})
	if err != nil {
		t.Fatalf("%v:\n%s", err, seen)
	}
	p, confirmed := s.Result()
	if !confirmed || p.Console.Next != "c" || !strings.Contains(seen, "paxbank typed `a` to run set 1") {
		t.Errorf("confirmed: %v\n%s\n%s", confirmed, p.YAML(""), seen)
	}
}
