package describe

import (
	"context"
	"fmt"
	"io"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/record"
	"paxbank/client/support/escape"
)

// AskLinePatterns asks of each line whether it shows a balance, and returns the description with the answers.
func AskLinePatterns(ctx context.Context, k *operator.Keyboard, out io.Writer, description string, lines []record.Printed) (string, error) {
	c, err := parse(description)
	if err != nil {
		return "", err
	}
	linePatterns := c.LinePatterns
	for _, b := range lines {
		if _, known := linePatterns[b.LinePattern]; known {
			continue
		}
		question := fmt.Sprintf("Is %d a balance here?", b.Balance)
		if transcript.IsOmission(b.LinePattern) {
			question = "Does this table list all items that have changed?"
		}
		fmt.Fprintf(out, "\nThe program has printed (%s):\n    %s\n", b.Where(), escape.Text(b.Text))
		shows, err := k.Agrees(ctx, out, question)
		if err != nil {
			return "", err
		}
		linePatterns = linePatterns.With(transcript.LinePatterns{b.LinePattern: shows})
	}
	return transcript.WithFields(description, transcript.LinePatternsField(linePatterns)), nil
}
