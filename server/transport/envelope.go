package transport

import (
	"errors"
	"fmt"
	"math"

	"google.golang.org/protobuf/encoding/protowire"

	"paxbank/server/paxos"
	"paxbank/server/wire"
)

// The field numbers of Envelope.
const (
	envelopeTopology protowire.Number = iota + 1
	envelopeEpoch
	envelopeFrom
	envelopeMessages
)

// smallFields bounds the size of a message without its payload.
const smallFields = 200

// payloadSize returns the size of the message's bytes field, its only large one.
func payloadSize(m any) int {
	switch m := m.(type) {
	case *paxos.Accept:
		return len(m.Entries)
	case *paxos.CatchUp:
		return len(m.Entries)
	case *paxos.Promise:
		return len(m.Accepted)
	case *paxos.CheckpointChunk:
		return len(m.Data)
	}
	return 0
}

// appendMessage appends a message to an Envelope. If the message has no wire format, it
// returns an error and leaves b unchanged.
func appendMessage(b []byte, m any) ([]byte, error) {
	// The two lengths are written last, so space is reserved for them. A varint may
	// have more bytes than necessary.
	width := protowire.SizeVarint(uint64(payloadSize(m) + smallFields))
	start := len(b)
	c := coder{mode: writing, b: protowire.AppendTag(b, envelopeMessages, protowire.BytesType)}
	outer := len(c.b)
	c.b = append(c.b, make([]byte, width+2+width)...) // 2: the tag of the message in PeerMessage
	inner := outer + width + 2
	number := c.fields(m)
	if number == 0 {
		return b[:start], fmt.Errorf("a message of type %T has no wire format", m)
	}
	putVarint(c.b[outer:outer+width], uint64(len(c.b)-outer-width))
	putVarint(c.b[outer+width:inner], protowire.EncodeTag(number, protowire.BytesType))
	putVarint(c.b[inner:inner+width], uint64(len(c.b)-inner-width))
	return c.b, nil
}

// putVarint encodes v in exactly len(b) bytes. REQUIRES: b is long enough.
func putVarint(b []byte, v uint64) {
	for i := range b {
		b[i] = byte(v) | 0x80
		v >>= 7
	}
	b[len(b)-1] &= 0x7f
}

// header contains the fields of an Envelope besides its messages.
type header struct {
	topology, epoch uint64
	from            uint32
}

// append appends the header to an Envelope. Fields may be in any order.
func (h header) append(b []byte) []byte {
	c := coder{mode: writing, b: b}
	c.envelope(&h)
	return c.b
}

func (c *coder) envelope(h *header) {
	c.fixed(envelopeTopology, &h.topology)
	c.uint(envelopeEpoch, &h.epoch)
	number(c, envelopeFrom, &h.from, math.MaxUint32)
}

// readHeader reads an Envelope's header and counts its messages.
func readHeader(envelope []byte) (h header, messages int, err error) {
	c := coder{mode: reading}
	c.read(envelope, func() {
		c.envelope(&h)
		if c.found(envelopeMessages, protowire.BytesType) {
			messages++
			c.next()
		}
	})
	return h, messages, c.err
}

// eachMessage calls f with every message of an Envelope, or with the error if a message
// is malformed. REQUIRES: readHeader accepted the envelope. Byte slices are shared with
// the envelope.
func eachMessage(envelope []byte, f func(m any, err error)) {
	var e wire.Field
	for rest := envelope; len(rest) > 0; {
		var err error
		if rest, err = e.Read(rest); err != nil {
			return // readHeader has returned this error
		}
		if e.Is(envelopeMessages, protowire.BytesType) {
			f(readMessage(e.Bytes))
		}
	}
}

// readMessage reads a PeerMessage. It returns an error if the message is malformed.
func readMessage(b []byte) (m any, err error) {
	var f, found wire.Field
	for len(b) > 0 {
		if b, err = f.Read(b); err != nil {
			return nil, err
		}
		if f.Type != protowire.BytesType {
			continue
		}
		if known := newMessage(f.Number); known != nil {
			m, found = known, f // the last one is valid, as in protobuf
		}
	}
	if m == nil {
		return nil, errors.New("message of unknown type")
	}
	c := coder{mode: reading}
	c.read(found.Bytes, func() { c.fields(m) })
	if c.err == nil {
		c.mode = checking
		c.fields(m)
	}
	if c.err != nil {
		return nil, fmt.Errorf("%T: %w", m, c.err)
	}
	return m, nil
}
