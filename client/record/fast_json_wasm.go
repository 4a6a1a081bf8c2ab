package record

import (
	"encoding/json"
	"io"
)

// A browser runs only small sets, and the faster library would add a megabyte to its download.

func newFastEncoder(w io.Writer) encoder { return json.NewEncoder(w) }

func fastUnmarshal[L any](data []byte, line *L) error { return json.Unmarshal(data, line) }
