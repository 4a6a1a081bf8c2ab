package links

import (
	"bytes"
	"testing"

	"golang.org/x/net/http2"
)

// Frames are found wherever the bytes are divided, and other protocols are told apart.
func TestSplit(t *testing.T) {
	var b bytes.Buffer
	b.WriteString(preface)
	w := http2.NewFramer(&b, nil)
	steps := []error{
		w.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: 1 << 20}),
		w.WriteHeaders(http2.HeadersFrameParam{StreamID: 1, BlockFragment: []byte("a")}),
		w.WriteContinuation(1, false, []byte("b")),
		w.WriteContinuation(1, true, []byte("c")),
		w.WriteData(1, true, bytes.Repeat([]byte("d"), 1000)),
		w.WriteWindowUpdate(0, 5),
	}
	for _, err := range steps {
		if err != nil {
			t.Fatal(err)
		}
	}
	want := []byte{frameSettings, frameSettings, frameHeaders, frameData, frameWindow}
	for _, size := range []int{1, 2, 7, 100, b.Len()} {
		s := splitter{fromClient: true}
		var got, whole, pending []byte
		for rest := b.Bytes(); len(rest) > 0; {
			n := min(size, len(rest))
			pending, rest = append(pending, rest[:n]...), rest[n:]
			for f := s.next(pending); len(f.bytes) > 0; f = s.next(pending) {
				if f.opaque {
					t.Fatal("taken for another protocol")
				}
				got, whole, pending = append(got, f.kind), append(whole, f.bytes...), pending[len(f.bytes):]
			}
		}
		if !bytes.Equal(got, want) || !bytes.Equal(whole, b.Bytes()) {
			t.Errorf("in pieces of %d: frames %v, want %v; %d of %d bytes", size, got, want, len(whole), b.Len())
		}
	}
}

// FuzzSplit: every byte is returned once and in order, or is the beginning of a frame.
func FuzzSplit(f *testing.F) {
	f.Add([]byte(preface+"\x00\x00\x00\x04\x00\x00\x00\x00\x00"), true, 3)
	f.Add([]byte("\x00\x00\x00\x04\x00\x00\x00\x00\x00\xff\xff\xff\x00\x00\x00\x00\x00\x01"), false, 9)
	f.Add([]byte("\x16\x03\x01\x02\x00"), false, 1)
	f.Fuzz(func(t *testing.T, data []byte, client bool, size int) {
		s := splitter{fromClient: client}
		var whole, pending []byte
		for rest := data; len(rest) > 0; {
			n := min(max(size, 1), len(rest))
			pending, rest = append(pending, rest[:n]...), rest[n:]
			for f := s.next(pending); len(f.bytes) > 0; f = s.next(pending) {
				whole, pending = append(whole, f.bytes...), pending[len(f.bytes):]
			}
		}
		if !bytes.Equal(append(whole, pending...), data) {
			t.Errorf("%q became %q and %q", data, whole, pending)
		}
		if len(pending) > maxFrame {
			t.Errorf("%d bytes are kept", len(pending))
		}
	})
}
