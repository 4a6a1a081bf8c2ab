package launch

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/internal/child"
	"paxbank/internal/testenv"
)

func TestOnlyAFullDiskEndsTheWatch(t *testing.T) {
	for probed, isFull := range map[error]bool{errDiskFull: true, syscall.EDQUOT: true, os.ErrPermission: false, nil: false} {
		synctest.Test(t, func(t *testing.T) {
			w := &Watch{Dir: "results", Probe: func(string) error { return probed }}
			ctx, stop := w.Start(t.Context())
			defer stop()
			time.Sleep(diskInterval + time.Millisecond)
			if cause := context.Cause(ctx); errors.Is(cause, syscall.ENOSPC) != isFull {
				t.Errorf("%v: the cause is %v", probed, cause)
			}
		})
	}
}

func TestTheProbeLeavesNoFile(t *testing.T) {
	dir := t.TempDir()
	err := WriteOneBlock(dir)
	if left, _ := filepath.Glob(filepath.Join(dir, "*")); err != nil || left != nil {
		t.Errorf("error %v, files %q", err, left)
	}
}

func TestTheWatchTellsACrashFromAKillAndFromAFullDisk(t *testing.T) {
	for want, diskFills := range map[string]bool{"node n2 ended by itself": false, "is full": true} {
		t.Setenv(roleVariable, "serve")
		var full atomic.Bool
		probe := func(string) error { return map[bool]error{true: errDiskFull}[full.Load()] }
		cfg := config(t.TempDir(), t.TempDir())
		cfg.Watch = &Watch{Dir: cfg.LogDir, EndsOnCrash: true, Probe: probe}
		ctx, stop := cfg.Watch.Start(t.Context())
		defer stop()
		f, err := Start(ctx, cfg)
		if err != nil {
			t.Fatal(err)
		}
		defer f.StopNow()

		if err := f.Kill("n1"); err != nil {
			t.Fatal(err)
		}
		if _, err := f.Restart(ctx, "n1"); err != nil {
			t.Fatal(err)
		}
		full.Store(diskFills)
		f.nodes["n2"].process.kill()

		<-ctx.Done()
		if cause := context.Cause(ctx); !strings.Contains(cause.Error(), want) {
			t.Errorf("%v, want %q", cause, want)
		}
	}
}

func TestALogKeepsItsBeginningAndItsEnd(t *testing.T) {
	log := &nodeLog{path: filepath.Join(t.TempDir(), "n1.log")}
	out, err := openOutput(log, false)
	if err != nil {
		t.Fatal(err)
	}
	flood := strings.Repeat("DEBUG waiting\n", 3*maxLog/14)
	fmt.Fprint(out.file, "first words\n", flood, "KeyError: 7\n")
	out.close()
	<-out.copied

	text := testenv.ReadFile(t, log.path)
	if len(text) > maxLog || len(text) < 2*child.LogPart {
		t.Errorf("the log has %d bytes", len(text))
	}
	if !strings.HasPrefix(text, "first words\n") || strings.Count(text, "is left out here") != 1 {
		t.Errorf("the log lacks its beginning, or has not one mark: %.40q", text)
	}
	afterFlood := int64(len("first words\n") + len(flood))
	if got := endOfLog(log.path, log.offset(afterFlood), crashBytes); got != "KeyError: 7\n" {
		t.Errorf("after the flood comes %.40q", got)
	}
}

func TestACrashOnANearlyFullDiskIsBlamedOnTheDisk(t *testing.T) {
	for free, isFull := range map[uint64]bool{20 << 20: true, 1 << 30: false} {
		w := &Watch{Dir: t.TempDir(), EndsOnCrash: true, freeBytes: func(string) (uint64, bool) { return free, true }}
		ctx, stop := w.Start(t.Context())
		w.NoteCrash(Exit{Node: "n1"})
		stop()
		if cause := context.Cause(ctx); errors.Is(cause, syscall.ENOSPC) != isFull {
			t.Errorf("with %d bytes free, the cause is %v", free, cause)
		}
	}
}
