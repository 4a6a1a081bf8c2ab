package downloadproxy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

// body reads a response. It ends one that stalls, and resumes one that breaks off if the server can do that.
type body struct {
	*download
	ctx     context.Context
	at      location
	silence time.Duration

	first, current *http.Response
	start, offset  int64 // in the file: of current, and of the next byte
	attempt        context.Context
	cancel         context.CancelCauseFunc
	stall          *time.Timer
}

func (b *body) open(header http.Header) (*http.Response, error) {
	stalled := badAnswer("the registry has sent nothing for %s", b.silence)
	stalled.status = http.StatusGatewayTimeout
	attempt, cancel := context.WithCancelCause(b.ctx)
	b.attempt, b.cancel, b.stall = attempt, cancel, time.AfterFunc(b.silence, func() { cancel(stalled) })
	response, err := b.proxy.follow(attempt, b.at, header)
	if err != nil {
		return nil, cmp.Or(context.Cause(attempt), err)
	}
	b.first, b.current, b.start = cmp.Or(b.first, response), response, b.offset
	return response, nil
}

func (b *body) close() {
	b.stall.Stop()
	if b.current != nil {
		b.current.Body.Close()
	}
	b.cancel(nil)
}

func (b *body) Read(p []byte) (int, error) {
	b.stall.Reset(b.silence)
	n, err := b.current.Body.Read(p)
	b.stall.Stop()
	b.offset += int64(n)
	b.transfer.hear()
	if err == nil || errors.Is(err, io.EOF) {
		return n, err
	}
	err = cmp.Or[error](context.Cause(b.attempt), badAnswer("the download breaks off after %d bytes", b.offset))
	if b.resume() {
		return n, nil
	}
	return n, err
}

// resume asks for the rest of the file, as long as each answer brings some of it.
func (b *body) resume() bool {
	length, offered := b.first.ContentLength, b.first.Header
	if b.offset == b.start || length < 0 || b.to.index || offered.Get("Accept-Ranges") != "bytes" {
		return false
	}
	b.close()
	header := b.header()
	header.Set("Range", fmt.Sprintf("bytes=%d-", b.offset))
	if version := cmp.Or(offered.Get("ETag"), offered.Get("Last-Modified")); version != "" {
		header.Set("If-Range", version)
	}
	response, err := b.open(header)
	rest := fmt.Sprintf("bytes %d-%d/%d", b.offset, length-1, length)
	return err == nil && response.Header.Get("Content-Range") == rest
}
