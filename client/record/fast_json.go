//go:build !wasm

package record

import (
	"io"

	"github.com/goccy/go-json"
)

// For the lines of frequentTypes, this library writes twice as fast as encoding/json, and reads six times as fast.
// Tests show that the two agree on these lines.

func newFastEncoder(w io.Writer) encoder { return json.NewEncoder(w) }

func fastUnmarshal[L any](data []byte, line *L) error { return json.UnmarshalOf(data, line) }
