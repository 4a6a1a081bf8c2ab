package main

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"paxbank/internal/testenv"
)

func TestNoticeIsCurrent(t *testing.T) {
	testenv.Long(t)
	root, err := moduleRoot()
	if err != nil {
		t.Fatal(err)
	}
	want, err := os.ReadFile(filepath.Join(root, "NOTICE"))
	if err != nil {
		t.Fatal(err)
	}
	var got bytes.Buffer
	if err := write(&got, root, &all); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got.Bytes(), want) {
		t.Error("the modules that are linked, or their licences, have changed: run make notice")
	}
}

func TestPlain(t *testing.T) {
	const terms = "Apache License\n terms "
	for text, want := range map[string]string{
		"MIT  \r\nyes\n\n": "MIT\nyes",
		"  Apache  License\nterms\n" + apacheEnd + "\n Copyright 2020 A\n Copyright [yyyy] [name]\n": "Apache License, Version 2.0 (see LICENSE)\nCopyright 2020 A",
		"other terms\n" + apacheEnd: "other terms\n" + apacheEnd,
	} {
		if got := plain(text, terms); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
	for name, want := range map[string]bool{"LICENSE": true, "License.md": true, "ZSTD_LICENSE": true, "COPYING": true, "NOTICE.txt": true, "README": false, "licensed": false} {
		if legal.MatchString(name) != want {
			t.Errorf("%s belongs to a licence: %t", name, !want)
		}
	}
}
