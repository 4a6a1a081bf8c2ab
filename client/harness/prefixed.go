package harness

// Prefixed labels the messages of a progress line. The empty message, which clears it, stays empty.
func Prefixed(label string, progress func(string)) func(string) {
	return func(text string) {
		if text != "" {
			text = label + ": " + text
		}
		progress(text)
	}
}
