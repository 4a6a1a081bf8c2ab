package links

import (
	"bytes"
	"encoding/binary"
)

// HTTP/2, RFC 9113: what is needed to find frames.
const (
	preface     = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
	frameHeader = 9
	// maxFrame is the largest frame that is looked at. Receivers allow 16 KiB unless they say
	// otherwise. What is larger makes the connection one of bytes.
	maxFrame = 1 << 20

	frameData     = 0x0
	frameHeaders  = 0x1
	frameReset    = 0x3
	frameSettings = 0x4
	framePing     = 0x6
	frameWindow   = 0x8

	flagEndStream  = 0x1
	flagEndHeaders = 0x4
	flagPadded     = 0x8
	flagPriority   = 0x20
	flagAck        = 0x1
)

// frame is a frame, or a HEADERS frame with its CONTINUATIONs, between which nothing else may
// stand. In a connection of bytes it is what was read at once.
type frame struct {
	kind   byte
	flags  byte
	stream uint32
	bytes  []byte
	opaque bool // not HTTP/2
}

// isMessage reports whether a frame tells the receiver something. A reply with an error status has no data: it is only
// the headers that end its stream.
func (f *frame) isMessage() bool {
	endsCall := f.kind == frameHeaders && f.flags&flagEndStream != 0
	return f.opaque || f.kind == frameData || endsCall
}

// framing is what a direction of a connection consists of.
type framing int

const (
	unknown framing = iota
	framed
	opaque
)

// splitter splits one direction of a connection into frames.
type splitter struct {
	fromClient bool // begins with the preface
	framing    framing
}

// next returns the first frame in data, or no bytes if it is not complete yet.
func (s *splitter) next(data []byte) frame {
	if len(data) == 0 {
		return frame{}
	}
	if s.framing == unknown {
		if start := s.begin(data); start > 0 {
			// The preface belongs to no frame. It is never delayed behind one.
			return frame{kind: frameSettings, bytes: data[:start]}
		}
		if s.framing == unknown {
			return frame{}
		}
	}
	if s.framing == opaque {
		return frame{bytes: data, opaque: true}
	}
	f, end := frame{}, 0
	for {
		rest := data[end:]
		if len(rest) < frameHeader {
			return frame{}
		}
		length := lengthOf(rest)
		if end == 0 {
			f = frame{kind: rest[3], flags: rest[4], stream: binary.BigEndian.Uint32(rest[5:]) &^ (1 << 31)}
		}
		end += frameHeader + length
		if end > maxFrame {
			s.framing = opaque
			return frame{bytes: data, opaque: true}
		}
		if len(data) < end {
			return frame{}
		}
		opens := f.kind == frameHeaders
		if !opens || rest[4]&flagEndHeaders != 0 {
			f.bytes = data[:end]
			return f
		}
	}
}

// begin decides how the direction is framed. It returns the length of the preface, if there is
// one.
func (s *splitter) begin(data []byte) int {
	if s.fromClient {
		n := min(len(data), len(preface))
		switch {
		case !bytes.Equal(data[:n], []byte(preface[:n])):
			s.framing = opaque
		case n == len(preface):
			s.framing = framed
			return n
		}
		return 0
	}
	// A server begins with a SETTINGS frame.
	if n := min(len(data), frameHeader); !settingsHeader(data[:n]) {
		s.framing = opaque
	} else if n == frameHeader {
		s.framing = framed
	}
	return 0
}

// settingsHeader reports whether data can begin the header of a first SETTINGS frame.
func settingsHeader(data []byte) bool {
	const most = 0x3ff // bytes of settings, of which there are few
	for i, b := range data {
		switch {
		case i == 1 && b > most>>8, i == 3 && b != frameSettings, i != 1 && i != 2 && i != 3 && b != 0:
			return false
		}
	}
	return true
}

// lengthOf returns the length that the header of a frame gives for the rest of it.
func lengthOf(header []byte) int { return int(header[0])<<16 | int(header[1])<<8 | int(header[2]) }
