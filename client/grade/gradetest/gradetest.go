package gradetest

import (
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

// Points returns a score, or -1 if there is none.
func Points(score *float64) float64 {
	if score == nil {
		return -1
	}
	return *score
}

// Files are texts by the names of their files.
type Files = map[string]string

// Write writes files to a directory, by name.
func Write(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
}

// Basics is a test set of two sets with expected results, for a single node.
var Basics = map[string]string{
	"basics.csv":          "Set Number,Transactions,Live Nodes\n1,\"(1, 2, 3)\",\n,(2),\n2,\"(1, 2, 99)\",\n",
	"basics.expected.csv": "Set Number,Check,Target,Expected,Points\n1,balance,2,13,3\n2,outcome,*,insufficient_funds,1\n",
	"basics.yaml":         "clusters: [{id: c1, nodes: [n1], first_item: 1, last_item: 9}]\n",
}

// Proceeds starts a call, and returns a function that reports whether it has returned by the time that all else waits.
func Proceeds(call func()) func() bool {
	var returned atomic.Bool
	go func() {
		call()
		returned.Store(true)
	}()
	return func() bool {
		synctest.Wait()
		return returned.Load()
	}
}
