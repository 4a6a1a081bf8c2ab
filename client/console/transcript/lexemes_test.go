package transcript

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestQuickReadingAgreesWithThePatterns(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	parts := []string{
		"a", "n1", "e", "E", "_", "7", "12", " ", " ", "\t", "(", ")", ",", ":", "=", "-", ">", ".", "+", "/", "'", "@", "%", "$", "é", "−", "\"",
		"10:00:00", "2027-01-09", "a.go:1",
	}
	for range 20_000 {
		line := ""
		for range random.IntN(10) {
			line += parts[random.IntN(len(parts))]
		}
		same := func(got [2]int, want []int) bool { return got == [2]int(want) }
		if got, want := lexemesOf(line), lexeme.FindAllStringIndex(line, -1); !slices.EqualFunc(got, want, same) {
			t.Fatalf("%q has the lexemes %v, want %v", line, got, want)
		}
		if got, want := withoutTimes(line), times.ReplaceAllString(line, ""); got != want {
			t.Fatalf("%q without times is %q, want %q", line, got, want)
		}
	}
}
