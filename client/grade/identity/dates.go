package identity

import (
	"fmt"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// months has the beginnings of each month's name in English, French, Spanish, Portuguese, Italian, German,
// Dutch and Swedish.
var months = [12][]string{
	{"jan", "ene", "gen"}, {"feb", "fév", "fev"}, {"mar", "mär", "mrz", "mrt", "maa"}, {"apr", "avr", "abr"}, {"may", "mai", "mei", "mag", "maj"},
	{"jun", "juin", "giu"}, {"jul", "juil", "lug"}, {"aug", "aoû", "aou", "ago"}, {"sep", "set"}, {"oct", "okt", "out", "ott"}, {"nov"}, {"dec", "déc", "dez", "dic"},
}

var (
	words = regexp.MustCompile(`\pL+`)
	// A day and a month that are both numbers have a certain order only after the year, or with dots.
	yearFirst = regexp.MustCompile(`^(20\d\d)\D{1,2}(\d\d?)\D{1,2}(\d\d?)(\D.*)$`)
	dayFirst  = regexp.MustCompile(`^(\d\d?)\.(\d\d?)\.(20\d\d)(\D.*)$`)
	monthName = regexp.MustCompile(`^(\D*)(\d\d?)(\D+)(20\d\d)(\D.*)$`)
	clock     = regexp.MustCompile(`^(\D*)(\d\d?)\D{0,3}(\d\d)(\D*)$`)
	afternoon = regexp.MustCompile(`\bp\.?\s?m\b|下午|午後|오후`)
	morning   = regexp.MustCompile(`\ba\.?\s?m\b|上午|午前|오전`)
)

// brightspaceTime converts a date such as "Mar 2, 2026 910 PM", which is in the language of the user who
// downloads. It returns "" if it cannot tell, and staff then choose among a student's attempts.
func brightspaceTime(text string) string {
	text = strings.ToLower(text)
	var year, month, day int
	var rest string
	if m := yearFirst.FindStringSubmatch(text); m != nil {
		year, month, day, rest = number(m[1]), number(m[2]), number(m[3]), m[4]
	} else if m := dayFirst.FindStringSubmatch(text); m != nil {
		year, month, day, rest = number(m[3]), number(m[2]), number(m[1]), m[4]
	} else if m := monthName.FindStringSubmatch(text); m != nil {
		year, month, day, rest = number(m[4]), monthIn(m[1]+" "+m[3]), number(m[2]), m[5]
	}
	m := clock.FindStringSubmatch(rest)
	if m == nil || month == 0 {
		return ""
	}
	hour := number(m[2])
	switch around := m[1] + " " + m[4]; {
	case afternoon.MatchString(around):
		hour = hour%12 + 12
	case morning.MatchString(around):
		hour %= 12
	}
	return fmt.Sprintf("%d-%02d-%02dT%02d:%s:00", year, month, day, hour, m[3])
}

// monthIn returns the number of the only month that a text names, or 0.
func monthIn(text string) (month int) {
	for _, word := range words.FindAllString(text, -1) {
		for i, beginnings := range months {
			for _, beginning := range beginnings {
				if !strings.HasPrefix(word, beginning) {
					continue
				}
				if month != 0 && month != i+1 { // a weekday such as mardi
					return 0
				}
				month = i + 1
			}
		}
	}
	return month
}

func number(digits string) int {
	n, _ := strconv.Atoi(digits) // at most four digits
	return n
}
