package transcript

import (
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// A number is always read with all that belongs to it. So 8.5, 8k and 1,000 are never taken for the balances 8 and 1.

var (
	// numberLike begins any number, also one that is no balance.
	numberLike = regexp.MustCompile(`^[-−–+.\p{Sc}]{0,3}\d`)
	// wholeNumber is a balance: 8, -8, $8, 8.00, 8,00 or 1,000. Its groups are the sign and the digits.
	wholeNumber = regexp.MustCompile(`^\p{Sc}?([-−–+]?)\p{Sc}?(\d+|[1-9]\d{0,2}(?:,\d{3})+)(?:\.0+|,00?)?\p{Sc}?$`)
	// commaDigits continue a number, as in 1,000, 1 000 or 8,5, unless they are the next key, as in 1:7,2:13. Its groups
	// are these digits, and the colon, equals sign or arrow that makes them a key.
	commaDigits = regexp.MustCompile(`^((?:,\d+|\p{Zs}\d{3}\b)+(?:\.\d+)?)(\s*(?:[:=→]|->))?`)
	// numberTail is what else can follow the first digits: 8.5, 8/10, 8e3, 8k.
	numberTail = regexp.MustCompile(`^(?:\d|[-+./_x'’]\d|[eE][+-]?\d|[kKM]\b)*`)
	// signBefore is a minus or a decimal point before digits, unless it ends a word, as in "node-8".
	signBefore = regexp.MustCompile(`(?:^|[\s:=(])([-−]\$?|\.)$`)
)

// isNumber reports whether a text has nothing but digits. That is true of "".
func isNumber(s string) bool { return strings.Trim(s, "0123456789") == "" }

// whole returns the value of a number such as 8, $8, 8.00 or 1,000. A fraction has none.
func whole(text string) (int64, bool) {
	m := wholeNumber.FindStringSubmatch(text)
	if m == nil {
		return 0, false
	}
	n, err := strconv.ParseInt(strings.ReplaceAll(m[2], ",", ""), 10, 64)
	if m[1] != "" && m[1] != "+" {
		n = -n
	}
	return n, err == nil
}

// numberAround returns all of a number of which a pattern may have matched only a part, line[begin:end]. It takes
// in the digits and the sign before that part, and all that continues it.
func numberAround(line string, begin, end int) string {
	isDigit := func(i int) bool { return i >= 0 && isNumber(line[i:i+1]) }
	for isDigit(begin-1) || isDigit(begin-2) && line[begin-1] == '.' {
		begin--
	}

	const signBytes = len(" −$") // the longest match of signBefore
	if m := signBefore.FindStringSubmatch(line[max(0, begin-signBytes):begin]); m != nil {
		begin -= len(m[1])
	}

	end += len(numberTail.FindString(line[end:]))
	return line[begin:end] + continuation(line[end:])
}

// continuation returns the beginning of a text if it continues the number before it, such as ",000".
func continuation(rest string) string {
	if m := commaDigits.FindStringSubmatch(rest); m != nil && m[2] == "" {
		return m[1]
	}
	return ""
}
