package cli

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"paxbank/internal/testenv"
)

func TestNewestRun(t *testing.T) {
	results := t.TempDir()
	if _, err := newestRun(results); err == nil || !strings.Contains(err.Error(), "run a test set first") {
		t.Errorf("without runs: %v", err)
	}
	for name, started := range map[string]string{"a": "20260102T000000Z", "b": "20260103T000000Z", "c": "20260101T000000Z", "watch/a": "20260102T120000Z"} {
		testenv.WriteFiles(t, filepath.Join(results, name, started), map[string]string{"history.jsonl": ""})
	}
	testenv.WriteFiles(t, results, map[string]string{"doctor/20260109T000000Z/nodes/n1.log": ""})
	if dir, err := newestRun(results); err != nil || dir != filepath.Join(results, "b", "20260103T000000Z") {
		t.Errorf("got %s, %v", dir, err)
	}
	if err := os.RemoveAll(filepath.Join(results, "b")); err != nil {
		t.Fatal(err)
	}
	if dir, err := newestRun(results); err != nil || dir != filepath.Join(results, "watch", "a", "20260102T120000Z") {
		t.Errorf("of client run --watch: got %s, %v", dir, err)
	}
}

// --failed would take such a copy for the newest run, since its name comes last.
func TestACopyOfLatestIsNoRun(t *testing.T) {
	parent := t.TempDir()
	for _, name := range []string{"20260101T000000Z", "20260101T000000Z-2", "latest", "latest-before-20260101T000000Z-2"} {
		testenv.WriteFiles(t, filepath.Join(parent, name), map[string]string{"history.jsonl": ""})
	}
	if runs := runsByTime(parent); len(runs) != 2 || filepath.Base(runs[1]) != "20260101T000000Z-2" {
		t.Errorf("the runs are %q", runs)
	}
}

// After shrink, view shows the last run of the reduced set that failed.
func TestNewestRunAfterShrink(t *testing.T) {
	results := t.TempDir()
	shrunk := filepath.Join(results, "a", "20260102T000000Z")
	testenv.WriteFiles(t, results, map[string]string{"a/20260101T000000Z/history.jsonl": ""})
	for _, run := range [][2]string{{"original-1", "fail"}, {"verify-1", "fail"}, {"verify-2", "pass"}} {
		testenv.WriteFiles(t, filepath.Join(shrunk, run[0]), map[string]string{"history.jsonl": "", "summary.json": `{"verdict": "` + run[1] + `"}`})
	}
	if dir, err := newestRun(results); err != nil || dir != filepath.Join(shrunk, "verify-1") {
		t.Errorf("got %s, %v", dir, err)
	}
}

func TestServePage(t *testing.T) {
	for _, address := range []string{"0.0.0.0:0", ":0", "example.org:80", "127.0.0.1"} {
		if l, err := listenLoopback(address); err == nil {
			l.Close()
			t.Errorf("%s is accepted", address)
		}
	}
	l, err := listenLoopback("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	paths := newSecretPaths()
	go func() { ended <- servePage(ctx, l, paths, []byte("<title>report</title>"), t.TempDir()) }()
	get := func(method, path, host string) (int, string) {
		t.Helper()
		r, err := http.NewRequestWithContext(ctx, method, "http://"+l.Addr().String()+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Host = host
		reply, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer reply.Body.Close()
		text, err := io.ReadAll(reply.Body)
		if err != nil {
			t.Fatal(err)
		}
		return reply.StatusCode, reply.Header.Get("Content-Type") + " " + string(text)
	}
	if code, text := get("GET", paths.page, ""); code != 200 || text != "text/html; charset=utf-8 <title>report</title>" {
		t.Errorf("%d %s", code, text)
	}
	for _, c := range []struct {
		method, path, host string
		want               int
	}{
		{"GET", paths.page, "localhost:9000", 200}, // a forwarded port
		{"GET", "/", "other.example", 404}, {"GET", "/", "", 404}, {"GET", "/history.jsonl", "", 404}, {"POST", paths.page, "", 405},
		{"GET", paths.ticket, "", 200}, {"GET", paths.ticket, "", 404},
	} {
		if code, text := get(c.method, c.path, c.host); code != c.want {
			t.Errorf("%v: %d %s", c, code, text)
		}
	}
	cancel()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

func TestBrowserNeedsADisplay(t *testing.T) {
	found := func(string) (string, error) { return "/usr/bin/xdg-open", nil }
	missing := func(string) (string, error) { return "", errors.New("not found") }
	display := func(name string) string { return map[string]string{"DISPLAY": ":0"}[name] }
	none := func(string) string { return "" }
	if name, _ := browser(none, found); name == "xdg-open" {
		t.Error("a browser is opened without a display")
	}
	if name, _ := browser(display, missing); name == "xdg-open" {
		t.Error("a program is used that is not installed")
	}
}

func TestViewOpensAClassThatIsNewerThanTheRuns(t *testing.T) {
	results := t.TempDir()
	class, run := filepath.Join(results, "class", "lab"), filepath.Join(results, "a", "20260101T000000Z")
	testenv.WriteFiles(t, class, map[string]string{"class.html": "the class"})
	testenv.WriteFiles(t, run, map[string]string{"history.jsonl": ""})

	for want, classAge := range map[string]time.Duration{class: -time.Hour, run: time.Hour} {
		if err := os.Chtimes(filepath.Join(class, "class.html"), time.Time{}, time.Now().Add(-classAge)); err != nil {
			t.Fatal(err)
		}
		if dir, err := newestRun(results); err != nil || dir != want {
			t.Errorf("got %s, %v, want %s", dir, err, want)
		}
	}
	if page, _, err := reportOf(class); err != nil || string(page) != "the class" {
		t.Errorf("%q, %v", page, err)
	}
}

func TestViewServesLogsAsText(t *testing.T) {
	const text, page = "text/plain; charset=utf-8", "text/html; charset=utf-8"
	dir := t.TempDir()
	want := map[string]string{
		"nodes/n1.log": text, "merged.log": text, "submissions/ada/staff.html": page, "submissions/ada/A/1/nodes/n1.log": text,
		"project-logs/set-1/report.html": text, "secret": "", "history.jsonl": "",
	}
	for name := range want {
		testenv.WriteFiles(t, dir, map[string]string{name: "<html><script>"})
	}
	want["nodes/"] = page

	for name, contentType := range want {
		reply := httptest.NewRecorder()
		serveLinked(reply, httptest.NewRequest(http.MethodGet, "/", nil), dir, name)
		if isServed := reply.Code == http.StatusOK; isServed != (contentType != "") || isServed && reply.Header().Get("Content-Type") != contentType {
			t.Errorf("%s: status %d, %s", name, reply.Code, reply.Header().Get("Content-Type"))
		}
	}
}
