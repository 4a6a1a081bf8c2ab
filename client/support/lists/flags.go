package lists

import "strings"

// WithoutFlags returns arguments without some flags. flags says for each whether a value follows it.
func WithoutFlags(args []string, flags map[string]bool) (kept []string) {
	for i := 0; i < len(args); i++ {
		name, _, joined := strings.Cut(args[i], "=")
		hasValue, dropped := flags[name]
		if !dropped {
			kept = append(kept, args[i])
		} else if hasValue && !joined {
			i++
		}
	}
	return kept
}
