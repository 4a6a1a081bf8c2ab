package support_test

import (
	"io/fs"
	"testing"

	"paxbank/client/support/textfmt"
)

func TestReasonHasNoPath(t *testing.T) {
	for _, err := range []error{fs.ErrClosed, &fs.PathError{Op: "read", Path: "a.csv", Err: fs.ErrClosed}} {
		if got := textfmt.Reason(err).Error(); got != fs.ErrClosed.Error() {
			t.Errorf("%v: %s", err, got)
		}
	}
}
