package explore

import (
	"context"
	"io"
	"os"

	"paxbank/client/check"
	"paxbank/client/internal/reduce"
	"paxbank/client/plan"
)

// Confirm runs a schedule of a List again on new processes, and reduces it. It returns the text of
// o.Output, a test set that fails in the same way. That is nil, and the file does not exist, if the
// failure did not happen again.
func Confirm(ctx context.Context, list *plan.Plan, set plan.Set, o reduce.Options) ([]byte, error) {
	alone := *list
	set.Number = 1 // a course may give other banks to other numbers
	alone.Path, alone.Sets = o.Output, []plan.Set{set}
	o.Bank, o.Stdout, o.Stderr, o.Note = fresh(o.Bank), io.Discard, io.Discard, func(string, ...any) {}
	code, err := reduce.Run(ctx, &alone, o)
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil:
		return nil, err
	case code != check.ExitPass:
		return nil, os.RemoveAll(o.Output)
	}
	return os.ReadFile(o.Output)
}
