package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/internal/testenv"
	"paxbank/internal/viewer/browser"
	"paxbank/site/page"
)

// TestSiteInABrowser builds the page, serves it below a path like any static web server, and drives it in
// a browser: site/test.
func TestSiteInABrowser(t *testing.T) {
	testenv.Long(t)
	t.Chdir("../..")
	browser.Find(t, ".") // else there is nothing to do
	dir := t.TempDir()
	out := filepath.Join(dir, "site")
	if err := build(out); err != nil {
		t.Fatal(err)
	}
	rows := filepath.Join(dir, "expected.json")
	if err := os.WriteFile(rows, expected(t), 0o644); err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	var unknown []string
	files := http.StripPrefix("/any/path/", http.FileServer(http.Dir(out)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, "/any/path/") {
			mu.Lock()
			unknown = append(unknown, r.URL.Path)
			mu.Unlock()
		}
		files.ServeHTTP(w, r)
	}))
	defer server.Close()
	browser.Run(t, ".", "site/test", "SITE="+server.URL+"/any/path/", "EXPECTED="+rows)
	if len(unknown) > 0 {
		t.Errorf("the page asks for what is not below its path: %v", unknown)
	}
}

// expected returns the outcomes and values of the expected files, by test set.
func expected(t *testing.T) []byte {
	t.Helper()
	type row struct {
		Set    int    `json:"set"`
		Check  string `json:"check"`
		Target string `json:"target"`
		Want   string `json:"want"`
	}
	all := map[string][]row{}
	for _, name := range page.Samples {
		data, err := os.ReadFile("testsets/" + name + ".expected.csv")
		if err != nil {
			t.Fatal(err)
		}
		list, err := testset.ParseExpected(name, data)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range list {
			if slices.Contains([]string{testset.CheckOutcome, testset.CheckValue}, e.Check) {
				all[name] = append(all[name], row{e.Set, e.Check, e.Target, e.Expected})
			}
		}
	}
	data, err := json.Marshal(all)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestKeepsOtherDirectories(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "thesis.txt"), []byte("x"), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := replaceable(dir); err == nil || !strings.Contains(err.Error(), dir) {
		t.Errorf("a directory with other files would be replaced: %v", err)
	}
	for _, ok := range []string{t.TempDir(), filepath.Join(dir, "new")} {
		if err := replaceable(ok); err != nil {
			t.Error(err)
		}
	}
}
