package cli

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"paxbank/client/grade/gradebook"
	"paxbank/client/harness"
	"paxbank/client/harness/regrade"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/support/userfile"
	"paxbank/internal/trace"
)

// viewCommand is `client view`.
type viewCommand struct {
	Run     string `arg:"" optional:"" name:"run_dir" placeholder:"RUN_DIR" help:"Run directory, such as results/course/latest. Default: the newest run or class."`
	Results string `default:"results" env:"PAXBANK_RESULTS" placeholder:"DIR" help:"Where to look for the newest run (default: results)."`
	Listen  string `default:"127.0.0.1:0" placeholder:"ADDRESS" help:"Address to serve the report at. Only loopback addresses are allowed (default: any free port)."`
	Export  string `placeholder:"FILE" help:"Write the traces for ui.perfetto.dev and chrome://tracing to FILE instead; - is stdout."`
}

func (c *viewCommand) run(d *cli) (int, error) {
	dir := c.Run
	if dir == "" {
		var err error
		if dir, err = newestRun(c.Results); err != nil {
			return result.ExitUsage, &exitError{result.ExitUsage, err}
		}
	}
	dir = cmp.Or(runIn(dir), dir)
	switch err := regrade.NeverStarted(dir); {
	case err != nil && c.Export != "":
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	case err != nil:
		d.note("%v", err)
	case c.Export != "":
		return c.export(d, dir)
	}
	page, notes, err := reportOf(dir)
	if err != nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	d.noteEach(notes...)
	l, err := listenLoopback(c.Listen)
	if err != nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	d.idle.Store(true)
	files, _ := filepath.EvalSymlinks(dir) // latest may move on; reportOf has found it
	ctx, stop := d.interruptible()
	defer stop()
	site, paths := "http://"+l.Addr().String(), newSecretPaths()
	d.note("report of %s: %s (Ctrl-C ends)", harness.Shown(dir), site+paths.page)
	if name, args := browser(os.Getenv, exec.LookPath); name != "" {
		if err := exec.Command(name, append(args, site+paths.ticket)...).Start(); err != nil {
			d.note("no browser was opened: %v", err)
		}
	}
	return result.ExitPass, servePage(ctx, l, paths, page, files)
}

// reportOf returns the report of a run as one page. A run with a history is checked again, and
// its diagrams are complete. Of others, such as a graded submission, it is report.html, and of a class its page.
func reportOf(dir string) (page []byte, notes []string, err error) {
	const maxPage = 64 << 20
	if isClass(dir) {
		page, err = plan.ReadFile(filepath.Join(dir, gradebook.ClassPageFile), maxPage)
		return page, nil, err
	}

	r, err := regrade.Open(dir, "")
	if err != nil {
		stored, readErr := plan.ReadFile(filepath.Join(dir, report.HTMLFile), maxPage)
		if _, statErr := os.Stat(filepath.Join(dir, record.HistoryFile)); readErr == nil && errors.Is(statErr, fs.ErrNotExist) {
			return stored, nil, nil
		}
		return nil, nil, err
	}
	var b bytes.Buffer
	err = report.WholeHTML(&b, report.FromRun(r.Run, r.Verdicts).ReadOutputFrom(dir))
	return b.Bytes(), r.Notes, err
}

// export writes the traces of a run in the format of Chrome.
func (c *viewCommand) export(d *cli, dir string) (int, error) {
	f, err := os.Open(filepath.Join(dir, trace.File))
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%s has no %s: only sets of up to 1,000 commands have one, and runs with --trace 0 have none", dir, trace.File)
	}
	if err != nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	defer f.Close()
	userfile.NoteInput(f.Name())
	var traces []*trace.Trace
	err = trace.Read(f, func(_ []byte, t *trace.Trace) error {
		traces = append(traces, t)
		return nil
	})
	if err != nil {
		return result.ExitUsage, usage("%s: %w", f.Name(), err)
	}
	var b bytes.Buffer
	if err := trace.Chrome(&b, traces...); err != nil {
		return result.ExitInternal, err
	}
	if c.Export == "-" {
		_, err = io.Copy(d.stdout, &b)
	} else if err = d.replace(userfile.File{Path: c.Export, Mode: 0o666}, b.Bytes()); err == nil {
		d.note("traces of %d sets written to %s: open it at https://ui.perfetto.dev", len(traces), c.Export)
	}
	return codeOf(err), err
}

// listenLoopback listens on an address that other machines cannot reach.
func listenLoopback(address string) (net.Listener, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, fmt.Errorf("--listen %s: %w", address, err)
	}
	if ip := net.ParseIP(host); host != "localhost" && (ip == nil || !ip.IsLoopback()) {
		return nil, fmt.Errorf("--listen %s: other machines could read the report; use 127.0.0.1", address)
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("--listen %s: %w", address, err)
	}
	return l, nil
}

// secretPaths keep a page from the other users of the machine, who can all reach its port, and from other sites in
// the browser. So any name of the host will do, as with a forwarded port.
type secretPaths struct {
	// page is a directory, so that the links of the page have the secret too.
	page string
	// ticket leads to the page once. It is for the command line of a browser, which other users can read.
	ticket string
}

func newSecretPaths() secretPaths { return secretPaths{"/" + rand.Text() + "/", "/" + rand.Text()} }

// servePage serves one page, and the files in dir that it links to, until ctx ends.
func servePage(ctx context.Context, l net.Listener, paths secretPaths, page []byte, dir string) error {
	var ticketUsed atomic.Bool
	server := &http.Server{
		ReadHeaderTimeout: 10 * time.Second,
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "no-store")
			w.Header().Set("Referrer-Policy", "no-referrer")
			w.Header().Set("X-Content-Type-Options", "nosniff")
			name, hasSecret := strings.CutPrefix(r.URL.Path, paths.page)
			switch {
			case r.URL.Path == paths.ticket && !ticketUsed.Swap(true):
				http.Redirect(w, r, paths.page, http.StatusSeeOther)
			case !hasSecret:
				http.NotFound(w, r)
			case r.Method != http.MethodGet && r.Method != http.MethodHead:
				http.Error(w, "only GET", http.StatusMethodNotAllowed)
			case name == "":
				http.ServeContent(w, r, report.HTMLFile, time.Time{}, bytes.NewReader(page))
			default:
				serveLinked(w, r, dir, name)
			}
		}),
	}
	stop := context.AfterFunc(ctx, func() { _ = server.Close() }) // ends Serve
	defer stop()
	if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// browser returns the command that opens an address in the user's browser, or "" if there is no
// display.
func browser(env func(string) string, find func(string) (string, error)) (name string, args []string) {
	switch runtime.GOOS {
	case "darwin":
		return "open", nil
	case "windows":
		return "rundll32", []string{"url.dll,FileProtocolHandler"}
	}
	if env("DISPLAY") == "" && env("WAYLAND_DISPLAY") == "" {
		return "", nil
	}
	if _, err := find("xdg-open"); err != nil {
		return "", nil
	}
	return "xdg-open", nil
}
