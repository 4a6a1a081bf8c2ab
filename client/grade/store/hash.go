package store

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
)

// Hash returns a hash of the JSON encoding of the values.
func Hash(values ...any) string {
	data, err := json.Marshal(values)
	if err != nil {
		panic(err) // cannot happen with plain data
	}
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}
