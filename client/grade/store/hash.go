package store

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"strings"
)

var hashEncoding = jsonv2.JoinOptions(json.DefaultOptionsV1(), jsonv2.WithMarshalers(jsonv2.MarshalFunc(quote)))

// Hash returns a hash of the JSON encoding of the values. Stores keep these hashes, so that encoding must not change.
func Hash(values ...any) string {
	data, err := jsonv2.Marshal(values, hashEncoding)
	if err != nil {
		panic(err) // cannot happen with plain data
	}
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

// quote encodes a byte that is not UTF-8 as an escaped replacement character, and a real one as itself.
// json.Marshal writes both alike.
func quote(text string) ([]byte, error) {
	const replacement = "\uFFFD"
	parts := strings.Split(text, replacement)
	for i, part := range parts {
		quoted, err := json.Marshal(part)
		if err != nil {
			return nil, err
		}
		inner := string(quoted[1 : len(quoted)-1])
		parts[i] = strings.ReplaceAll(inner, replacement, `\ufffd`)
	}
	return []byte(`"` + strings.Join(parts, replacement) + `"`), nil
}
