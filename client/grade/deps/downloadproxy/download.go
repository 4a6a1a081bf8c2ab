package downloadproxy

import (
	"cmp"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"
)

const (
	downloadTries = 3
	// maxRetryAfter is how long the proxy itself waits for a busy registry. Not all package managers would.
	maxRetryAfter = time.Minute
)

// pace has the times of downloads; tests shorten them.
type pace struct {
	// pause is before the second try.
	pause time.Duration
	// stall is the silence that ends a first try. A mirror may need minutes to get a file, so it grows with the tries.
	stall time.Duration
	// hold is how long a file may take before it streams. Until then, a build sees nothing of a failed try.
	hold time.Duration
	// linger is how long a closed proxy finishes downloads. A build may have read only their start, and needs that again.
	linger time.Duration
}

var usualPace = pace{pause: time.Second, stall: 20 * time.Second, hold: 500 * time.Millisecond, linger: 5 * time.Second}

// download gets one file into the store.
type download struct {
	proxy    *Proxy
	request  request
	to       route
	transfer *transfer
	received int64 // bytes, in this try
}

// run asks the locations of the route until one has the file.
func (d *download) run(ctx context.Context) (answer, *failure) {
	failed := errAbsent
	for _, at := range d.to.locations {
		a, f := d.withRetries(ctx, at)
		if f == nil {
			return a, nil
		}
		if f == errAbsent {
			continue
		}
		failed = new(*f)
		failed.why = d.to.secrets.hide(strings.ReplaceAll(f.why, "\n", "; "))
		if !at.source.Optional {
			break
		}
	}
	return answer{}, failed
}

func (d *download) withRetries(ctx context.Context, at location) (answer, *failure) {
	start := time.Now()
	for try := 1; ; try++ {
		a, err := d.try(ctx, at, time.Duration(try*try)*d.proxy.pace.stall)
		if a.Check == doubtful && d.to.protocol == Maven && try == 1 { // as Maven does after a wrong checksum
			continue
		}
		if err == nil {
			return a, nil
		}
		f := failureOf(err, at.source)
		pause := max(time.Duration(try)*d.proxy.pace.pause, f.retryAfter)
		goesOn := try < downloadTries && d.mayRetry(ctx, f, pause)
		if f.status == http.StatusTooManyRequests && d.isForMaven() {
			f.status, goesOn = http.StatusServiceUnavailable, time.Since(start)+pause < mavenBackoff
		}
		if !goesOn {
			return answer{}, f
		}
		select {
		case <-ctx.Done():
			return answer{}, f
		case <-time.After(pause):
		}
	}
}

// mavenBackoff is how long Maven itself keeps asking after a 429. The proxy does that for it, and never passes it that
// status: Maven 3.8 then saves a bad file, and would notice only by the checksums that builds leave to the proxy.
const mavenBackoff = 3 * time.Minute

// isForMaven reports whether Maven asks for Central. Unlike Gradle, it is set up to do so without TLS.
func (d *download) isForMaven() bool {
	return d.to.protocol == Maven && strings.HasPrefix(d.request.url, "http://")
}

// mayRetry reports whether the proxy tries again after a pause, and does not leave that to the build.
func (d *download) mayRetry(ctx context.Context, f *failure, pause time.Duration) bool {
	longest := maxRetryAfter
	if d.to.protocol == Other { // an unknown program asks, whose timeout may be short
		longest = downloadTries * d.proxy.pace.pause
	}
	if deadline, ok := ctx.Deadline(); ok {
		longest = min(longest, time.Until(deadline))
	}
	buildRetries := d.proxy.hasFailed(d.request) && f.retryAfter == 0 && f.status != http.StatusGatewayTimeout
	return f.temporary && pause <= longest && !buildRetries
}

// try makes one attempt, which ends when the server has been silent for some time.
func (d *download) try(ctx context.Context, at location, silence time.Duration) (a answer, err error) {
	d.received = 0
	b := &body{download: d, ctx: ctx, at: at, silence: silence}
	defer func() {
		b.close()
		d.transfer.part.Store(nil)
		if err != nil && failureOf(err, at.source).temporary { // not the submission's fault
			d.proxy.bytesLeft.Add(d.received)
		}
	}()
	response, err := b.open(d.header())
	if err != nil {
		return a, err
	}
	if response.StatusCode != http.StatusOK {
		return a, statusFailure(response, at.source)
	}
	a.Type = d.to.secrets.hide(response.Header.Get("Content-Type"))
	if d.to.index {
		a.From, _, _ = strings.Cut(d.to.secrets.hide(response.Request.URL.String()), "?")
	}
	a.Hash, err = d.proxy.store.add(func(f *os.File) error {
		if err := d.receive(f, response, b, a.Type); err != nil {
			return err
		}
		known := evidence{digest: d.to.digest, hasEnd: hasEnd(response), contentType: a.Type}
		known.checksum = d.checksum(ctx, at, response)
		a.Check, err = d.to.check(f, known)
		a.Size = sizeOf(f)
		return err
	})
	return a, err
}

func (d *download) header() http.Header {
	h := http.Header{"Accept": {cmp.Or(d.request.accept, "*/*")}, "Accept-Encoding": {"identity"}}
	if d.to.isEditable() {
		h.Set("Accept-Encoding", "gzip")
	}
	return h
}

// receive writes the content of a response to a file, from which builds may read meanwhile.
func (d *download) receive(f *os.File, response *http.Response, content io.Reader, contentType string) (err error) {
	p := &part{file: f.Name(), contentType: contentType, began: time.Now()}
	// Some servers call the compression of a .tar.gz an encoding.
	isArchive := d.to.kind == gzipFile || strings.Contains(contentType, "tar") || strings.Contains(contentType, "gzip")
	if response.Header.Get("Content-Encoding") == "gzip" && !isArchive {
		if content, err = gzip.NewReader(content); err != nil {
			return err
		}
	} else if !d.to.isEditable() {
		p.length = response.ContentLength
	}
	if d.to.kind == cargoSettings {
		content = onlyDownloadSetting(content)
	}
	d.transfer.part.Store(p)
	return d.to.copyWithoutLogins(f, counted{content, d})
}

// hasEnd reports whether a response that is cut off gives an error. Without a length, HTTP/1 just ends.
func hasEnd(r *http.Response) bool {
	isChunked := slices.Contains(r.TransferEncoding, "chunked")
	return r.ContentLength >= 0 || isChunked || r.ProtoMajor > 1 || r.Request.URL.Scheme == "file"
}

// checksum returns the hash that a Maven repository gives for a file, or none.
func (d *download) checksum(ctx context.Context, at location, response *http.Response) digest {
	if d.to.protocol != Maven || d.to.index || d.to.kind == checksumFile {
		return digest{}
	}
	if sum := response.Header.Get("X-Checksum-Sha1"); sum != "" {
		return hexDigest("sha1", sum)
	}
	ctx, cancel := context.WithTimeout(ctx, d.proxy.pace.stall)
	defer cancel()
	beside, err := d.proxy.follow(ctx, location{at.url + ".sha1", at.source}, http.Header{})
	if err != nil {
		return digest{}
	}
	defer beside.Body.Close()
	var sum string
	_, _ = fmt.Fscan(io.LimitReader(beside.Body, headSize), &sum) // an excuse is no hash
	return hexDigest("sha1", sum)
}

// counted takes what is read from the bytes that the submission has left.
type counted struct {
	io.Reader
	*download
}

func (c counted) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	c.received += int64(n)
	if c.proxy.bytesLeft.Add(-int64(n)) < 0 {
		const why = "the downloads of this submission exceed the limit of %d MiB; put large files into the suite's `provide`"
		return 0, refusal(OverLimit, why, c.proxy.Limits.Bytes>>20)
	}
	return n, err
}
