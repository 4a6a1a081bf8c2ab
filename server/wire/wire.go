// Package wire reads protobuf messages field by field. Packages service and transport
// use it for the messages of their streams.
package wire

import (
	"google.golang.org/protobuf/encoding/protowire"

	"paxbank/internal/grpcopts"
)

// Field is one field of a message.
type Field grpcopts.Field

// Read reads the first field of a message and returns the fields after it.
func (f *Field) Read(message []byte) (rest []byte, err error) {
	return (*grpcopts.Field)(f).Read(message)
}

// Is reports whether the field has this number and type.
func (f *Field) Is(number protowire.Number, kind protowire.Type) bool {
	return (*grpcopts.Field)(f).Is(number, kind)
}
