package course

import (
	"testing"
	"time"
)

func TestParseDelay(t *testing.T) {
	const ms = time.Millisecond
	for text, want := range map[string]Delay{"0": {}, "20ms": {20 * ms, 20 * ms}, "0ms, 0.5s": {0, 500 * ms}} {
		if got, err := ParseDelay(text); got != want || err != nil {
			t.Errorf("%s: %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"20", "-1ms", "11s", "20m", "0,5ms", "1,5ms", "1ms,", "1ms,2ms,3ms", "ms"} {
		if got, err := ParseDelay(text); err == nil {
			t.Errorf("%s is read as %v", text, got)
		}
	}
}

func FuzzParseDelay(f *testing.F) {
	f.Add("250us,1.5s")
	f.Fuzz(func(t *testing.T, text string) {
		d, _ := ParseDelay(text)
		if again, err := ParseDelay(d.String()); again != d || err != nil {
			t.Errorf("%q is %v, and then %v, %v", text, d, again, err)
		}
	})
}
