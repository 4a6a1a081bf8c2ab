package regexp

import (
	"math/rand/v2"
	"regexp"
	"testing"
)

func TestTheAutomatonAgreesWithTheStandardLibrary(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	join := func(most int, parts ...string) (text string) {
		for range random.IntN(most + 1) {
			text += parts[random.IntN(len(parts))]
		}
		return text
	}

	counts := map[*state]int{}
	for range 3000 {
		source := join(1, "(?i)", "(?m)", "(?s)") + join(7, "a", "k", "B", " ", `\n`, `\d`, `\W`, "[^a]", "é", ".", "^", "$", `\b`, `\B`, `\z`,
			"|", "*", "+", "?", "{2}", "(a|1)", "(?:B*)", `\pL`)
		want, err := regexp.Compile(source)
		if err != nil {
			continue
		}
		a := newAutomaton(source)
		for range 20 {
			text := join(8, "a", "A", "b", "B", "k", "1", " ", "\n", "-", "a", " ", "é")
			got := a.search(text)
			if counts[got]++; got != undecided && (got == matched) != want.MatchString(text) {
				t.Fatalf("%q in %q: the automaton says %t", source, text, got == matched)
			}
		}
	}
	if counts[matched] < 1000 || counts[unmatched] < 1000 {
		t.Errorf("%d texts match, and %d do not", counts[matched], counts[unmatched])
	}
}

func TestAPatternAnswersAlikeBeforeAndAfterItHasAnAutomaton(t *testing.T) {
	re := MustCompile(`\bn(\d)`)
	for range 2 * usesBeforeAutomaton {
		if !re.MatchString("é n1") || re.MatchString("an1") || re.FindStringSubmatch("a n2")[1] != "2" || re.ReplaceAllString("n", "") != "n" {
			t.Fatal("a wrong answer")
		}
	}
}
