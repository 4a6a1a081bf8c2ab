package record

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"paxbank/client/input/outcome"
)

// Duration is a time.Duration that is written in microseconds, with up to three decimals
// so that no precision is lost: the order of two events within a microsecond may decide
// a verdict.
type Duration time.Duration

// Microseconds returns a time that a node reports, at most the longest Duration.
func Microseconds(n uint64) Duration { return Duration(min(n, math.MaxInt64/1000) * 1000) }

// MarshalJSON writes a number such as 812 or 812.25.
func (m Duration) MarshalJSON() ([]byte, error) {
	b := make([]byte, 0, 24)
	n := uint64(m)
	if m < 0 {
		b, n = append(b, '-'), -n
	}
	b = strconv.AppendUint(b, n/1000, 10)
	if rest := n % 1000; rest != 0 {
		b = append(b, '.', byte('0'+rest/100), byte('0'+rest/10%10), byte('0'+rest%10))
		for b[len(b)-1] == '0' {
			b = b[:len(b)-1]
		}
	}
	return b, nil
}

// UnmarshalJSON reads what MarshalJSON writes.
func (m *Duration) UnmarshalJSON(data []byte) error {
	whole, decimals, _ := strings.Cut(string(data), ".")
	if len(decimals) > 3 {
		return fmt.Errorf("%s: a time has at most three decimals", data)
	}
	n, err := strconv.ParseInt(whole+decimals+"000"[len(decimals):], 10, 64)
	if err != nil {
		return fmt.Errorf("%s is not a time in microseconds", data)
	}
	*m = Duration(n)
	return nil
}

// checksum is written like a ClientID.
type checksum uint64

func (c checksum) MarshalText() ([]byte, error) { return outcome.ClientID(c).MarshalText() }

func (c *checksum) UnmarshalText(text []byte) error {
	return (*outcome.ClientID)(c).UnmarshalText(text)
}
