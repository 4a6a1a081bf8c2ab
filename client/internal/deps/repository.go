package deps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

const (
	// javaPool, in the store, has every file that was downloaded from a Maven repository. Builds never see it.
	javaPool = "java"
	// absentMark, after the name of a file in the pool, says that the registry did not have it.
	absentMark = ".absent~"
	// Limits of one layer. Spring Boot with gRPC takes 300 MB in 1,400 files. A copy must fit into a sandbox.
	maxJavaBytes = 1 << 30
	maxJavaFiles = 20_000
	// parallelDownloads is close to what Maven and Gradle do.
	parallelDownloads = 8
	downloadTries     = 3
)

// registry is a Maven repository from which files are downloaded.
type registry struct {
	url string
	// pluginsOnly: it is asked only for Gradle's plugins and what they need.
	pluginsOnly bool
	down        error // why it is not asked any more
}

// repository collects the files of a layer, from the pool or else from the registries.
type repository struct {
	pool, out  string
	registries []*registry
	client     *http.Client
	slots      chan struct{}
	logf       func(format string, args ...any)

	mu       sync.Mutex
	files    map[wanted]func() bool
	bytes    int64
	failures map[string]bool
}

// wanted is a file of a repository, and how hard to look for it.
type wanted struct {
	file string
	origin
}

// origin says why a file is wanted.
type origin struct {
	plugin bool // of Gradle
	// missed: a build has asked for it. A guess is not repeated if the registry lacked it once.
	missed bool
}

func newRepository(f *fetcher, registries []*registry) *repository {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.MaxIdleConnsPerHost, transport.ResponseHeaderTimeout = parallelDownloads, time.Minute
	return &repository{
		pool: filepath.Join(f.store, javaPool), out: f.path(path.Join(outDir, repositoryDir)), registries: registries, logf: f.logf,
		client: &http.Client{Transport: transport}, slots: make(chan struct{}, parallelDownloads),
		files: map[wanted]func() bool{}, failures: map[string]bool{},
	}
}

// add puts a file into the layer, and reports whether it exists.
func (r *repository) add(ctx context.Context, file string, o origin) bool {
	w := wanted{file, o}
	r.mu.Lock()
	if r.files[w] == nil && len(r.files) < maxJavaFiles {
		r.files[w] = sync.OnceValue(func() bool {
			err := r.obtain(ctx, w)
			if err != nil && !errors.Is(err, errAbsent) {
				r.fail(err)
			}
			return err == nil
		})
	}
	once := r.files[w]
	r.mu.Unlock()
	if once == nil {
		r.fail(fmt.Errorf("there are more than %d files", maxJavaFiles))
		return false
	}
	return once()
}

// read adds a file, and returns its text or "".
func (r *repository) read(ctx context.Context, file string, o origin) string {
	if !r.add(ctx, file, o) {
		return ""
	}
	f, err := os.Open(filepath.Join(r.pool, file))
	if err != nil {
		r.fail(err)
		return ""
	}
	defer f.Close()
	text, _ := io.ReadAll(io.LimitReader(f, maxFile)) // what is cut off does not parse
	return string(text)
}

func (r *repository) fail(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failures[err.Error()] = true
}

// charge counts bytes towards the limit of the layer.
func (r *repository) charge(n int64) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.bytes += n; r.bytes > maxJavaBytes {
		return fmt.Errorf("they are larger than %d GiB", maxJavaBytes>>30)
	}
	return nil
}

var errAbsent = errors.New("the registry does not have it")

func (r *repository) obtain(ctx context.Context, w wanted) error {
	r.slots <- struct{}{}
	defer func() { <-r.slots }()
	pooled := filepath.Join(r.pool, w.file)
	info, err := os.Stat(pooled)
	switch {
	case err != nil:
		err = r.download(ctx, w, pooled)
	case info.IsDir(): // groups, names and versions share the directories
		err = errAbsent
	default:
		err = r.charge(info.Size())
	}
	if err != nil || path.Base(w.file) == metadataFile { // a layer lists its own versions
		return err
	}
	to := filepath.Join(r.out, w.file)
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	if err := os.Link(pooled, to); err == nil || errors.Is(err, fs.ErrExist) {
		return nil
	}
	return copyFile(pooled, to) // a file system without links
}

func copyFile(from, to string) error {
	f, err := os.Open(from)
	if err != nil {
		return err
	}
	defer f.Close()
	return save(to, f)
}

func (r *repository) download(ctx context.Context, w wanted, pooled string) error {
	// Flat, so that a name which does not exist makes no directory in the place of a file that does.
	mark := filepath.Join(r.pool, absentMark, digest([]any{w.file, fmt.Sprint(w.plugin), r.registries[0].url}))
	if _, err := os.Stat(mark); err == nil && !w.missed {
		return errAbsent
	}
	for _, from := range r.registries {
		if from.pluginsOnly && !w.plugin {
			continue
		}
		if err := r.downloadFrom(ctx, from, w.file, pooled); !errors.Is(err, errAbsent) {
			return err
		}
	}
	r.logf("not in the registry: %s", w.file)
	return cmp.Or(save(mark, strings.NewReader("")), errAbsent)
}

func (r *repository) downloadFrom(ctx context.Context, from *registry, file, pooled string) (err error) {
	for try := range downloadTries {
		r.mu.Lock()
		down := from.down
		r.mu.Unlock()
		if err := cmp.Or(ctx.Err(), down, r.charge(0)); err != nil {
			return err
		}
		time.Sleep(time.Duration(try) * retryPause)
		var body io.ReadCloser
		if body, err = r.open(ctx, from.url, file); err == nil {
			err = save(pooled, &charged{body, r})
			body.Close()
		}
		if err == nil {
			r.logf("downloaded %s", file)
		}
		if err == nil || errors.Is(err, errAbsent) {
			return err
		}
		r.logf("%s: %v", file, err)
	}
	if _, unreachable := errors.AsType[*url.Error](err); !unreachable {
		return fmt.Errorf("%s: %w", file, err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	from.down = errors.New("a registry cannot be reached")
	return from.down
}

// retryPause is before the second try of a download; tests shorten it.
var retryPause = time.Second

func (r *repository) open(ctx context.Context, registry, file string) (io.ReadCloser, error) {
	if u, err := url.Parse(registry); err == nil && u.Scheme == "file" {
		name := filepath.Join(u.Path, file)
		if info, err := os.Stat(name); err != nil || info.IsDir() {
			return nil, errAbsent
		}
		return os.Open(name)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimSuffix(registry, "/")+"/"+file, nil)
	if err != nil {
		return nil, errors.New("the URL of the mirror is malformed") // it may have a password
	}
	response, err := r.client.Do(request)
	if err != nil {
		return nil, err
	}
	// A page is the index of a directory or a proxy's excuse, and must not get into the pool.
	isPage := strings.HasPrefix(response.Header.Get("Content-Type"), "text/html") && (path.Ext(file) != ".pom" || strings.HasSuffix(response.Request.URL.Path, "/"))
	if response.StatusCode == http.StatusOK && !isPage {
		return response.Body, nil
	}
	response.Body.Close()
	if response.StatusCode == http.StatusNotFound || response.StatusCode == http.StatusGone {
		return nil, errAbsent
	}
	return nil, fmt.Errorf("the registry answers with status %d and not with the file", response.StatusCode)
}

// charged counts what is read towards the limit of a layer.
type charged struct {
	io.Reader
	to *repository
}

func (c *charged) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	return n, cmp.Or(c.to.charge(int64(n)), err)
}

// save makes a file appear whole or not at all.
func save(file string, content io.Reader) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(file), ".download-")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	mode := fs.FileMode(0o644)
	if path.Ext(file) == ".exe" { // Gradle starts it where it lies
		mode = 0o755
	}
	_, err = io.Copy(f, content)
	if err = errors.Join(err, f.Chmod(mode), f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), file)
}
