package report

import (
	"fmt"
	"io"
	"path/filepath"

	"paxbank/client/support/textfmt"
	"paxbank/internal/atomicfile"
)

// WriteJSON replaces a file by v as JSON prints it.
func WriteJSON(path string, v any) error {
	if err := atomicfile.Write(path, 0o644, func(w io.Writer) error { return textfmt.JSON(w, v) }); err != nil {
		return fmt.Errorf("cannot write %s: %w", filepath.Base(path), err)
	}
	return nil
}
