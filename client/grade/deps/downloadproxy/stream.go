package downloadproxy

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"hash"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"time"
)

// part is a file of the store to which a download is writing.
type part struct {
	file, contentType string
	length            int64 // that it will have, if above 0
	began             time.Time
}

// streamInterval is how often a stream looks for new bytes. It reads from the store, so that a build which reads
// slowly holds up no download.
const streamInterval = 50 * time.Millisecond

// stream passes a slow download on while it arrives. The last byte waits for the check, so no build takes a bad file
// for a whole one. A stream goes on with another try of the download if that begins with the same bytes.
type stream struct {
	proxy *Proxy
	w     http.ResponseWriter
	r     *http.Request
	url   string
	watch watch

	isSlow bool
	began  bool
	length int64     // that was announced, if above 0
	sent   int64     // bytes
	sum    hash.Hash // of those
	from   string    // the file that is known to begin with them
}

type outcome struct {
	answer  answer
	failure *failure
}

var (
	errTooSlow = badAnswer("the registry is slow, and the build has not waited for it")
	errChanged = badAnswer("the file has changed during its download")
)

// await streams until get has returned. ok is false if the request has ended before.
func (s *stream) await(get func() (answer, *failure)) (got outcome, ok bool) {
	done := make(chan outcome, 1)
	started := s.proxy.start(func() {
		a, f := get()
		done <- outcome{a, f}
	})
	if !started {
		panic(http.ErrAbortHandler)
	}
	ticker := time.NewTicker(streamInterval)
	defer ticker.Stop()
	asked := time.Now()
	for !s.began || s.r.Method != http.MethodHead {
		select {
		case got := <-done:
			return got, true
		case <-s.r.Context().Done():
			panic(http.ErrAbortHandler)
		case <-ticker.C:
			if time.Since(asked) > s.proxy.pace.hold && s.proxy.waiting.isRunning() {
				s.noteSlow()
				s.advance()
			}
		}
	}
	s.proxy.misses.remove(s.url)
	return got, false
}

// noteSlow counts the URL as missed until it is delivered. A build that gives up may end before the proxy hears of it.
func (s *stream) noteSlow() {
	if !s.isSlow {
		s.isSlow = true
		s.proxy.misses.add(Miss{s.url, Failed, errTooSlow.why})
	}
}

// advance sends what has arrived of a slow download.
func (s *stream) advance() {
	transfer := s.watch.Load()
	if transfer == nil {
		return
	}
	p := transfer.part.Load()
	if p == nil || time.Since(p.began) < s.proxy.pace.hold {
		return
	}
	// In this way, Windows lets the download rename the open file.
	f, err := os.OpenInRoot(filepath.Split(p.file))
	if err != nil { // the try has just ended
		return
	}
	defer f.Close()
	if !s.began {
		s.begin(p)
	}
	end := sizeOf(f) - 1
	if s.length > 0 {
		end = min(end, s.length-1)
	}
	if end > s.sent && s.r.Method != http.MethodHead {
		s.compare(f)
		s.send(f, end)
	}
}

func (s *stream) begin(p *part) {
	s.began, s.length = true, p.length
	s.w.Header().Set("Content-Type", cmp.Or(p.contentType, unknownType))
	if p.length > 0 {
		s.w.Header().Set("Content-Length", strconv.FormatInt(p.length, 10))
	}
}

// finish sends the rest of a download that has ended.
func (s *stream) finish(got outcome) {
	if got.failure != nil {
		s.abort(got.failure)
	}
	f, err := os.Open(s.proxy.store.file(got.answer))
	if err != nil {
		s.abort(storeFailure(err))
	}
	defer f.Close()
	if s.length > 0 && s.length != sizeOf(f) {
		s.abort(errChanged)
	}
	s.compare(f)
	s.proxy.misses.remove(s.url)
	s.send(f, sizeOf(f))
}

// compare aborts unless a file begins with what was sent.
func (s *stream) compare(f *os.File) {
	if f.Name() == s.from {
		return
	}
	sum := sha256.New()
	if _, err := io.CopyN(sum, f, s.sent); err != nil || !bytes.Equal(sum.Sum(nil), s.sum.Sum(nil)) {
		s.abort(errChanged)
	}
	s.from = f.Name()
}

func (s *stream) send(f *os.File, end int64) {
	_, err := io.Copy(io.MultiWriter(s.w, s.sum), io.NewSectionReader(f, s.sent, end-s.sent))
	if err != nil || http.NewResponseController(s.w).Flush() != nil { // the build has gone
		panic(http.ErrAbortHandler)
	}
	s.sent = end
}

// abort breaks the connection, which is the one way to report a failure after the status. It does not return.
func (s *stream) abort(f *failure) {
	s.proxy.note(s.url, f)
	panic(http.ErrAbortHandler)
}
