package machine

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"paxbank/client/grade/score"
)

// Space is the state of a disk, in bytes. The zero value says that it is not known.
type Space struct{ Size, Free int64 }

const (
	// A program may fail and clean up between two looks at the disk. So a disk counts as full while a little is left:
	// a tenth of it, within these bounds.
	leastReserve, mostReserve = 1 << 20, 64 << 20
	// modestUse is what any submission may write, however small the disk is.
	modestUse     = 16 << 20
	spaceInterval = 50 * time.Millisecond
)

func (s Space) full() bool {
	return s.Size > 0 && s.Free < min(max(s.Size/10, leastReserve), mostReserve)
}

// filledBy reports whether a submission that has written so much is why the disk is full. limit is that of a program.
func (s Space) filledBy(written, limit int64) bool {
	return written >= min(max(s.Size/2, modestUse), limit)
}

// WatchDisk looks at the disk while a submission works in a directory of its own. stop returns a disruption if the disk
// was full meanwhile. read is ReadSpace, or stands in for it.
func WatchDisk(read func(dir string) Space, dir string, limit int64) (stop func() []score.Disruption) {
	before := read(dir)
	stopped, result := make(chan struct{}), make(chan []score.Disruption, 1)
	go func() {
		now := before
		for last := false; !last && !now.full(); now = read(dir) {
			select {
			case <-stopped:
				last = true
			case <-time.After(spaceInterval):
			}
		}
		result <- diskDisruptions(before, now, dir, limit)
	}()
	return func() []score.Disruption {
		close(stopped)
		return <-result
	}
}

func diskDisruptions(before, now Space, dir string, limit int64) []score.Disruption {
	if !now.full() {
		return nil
	}
	written := min(sizeOf(dir), before.Free-now.Free)
	if now.filledBy(written, limit) {
		detail := fmt.Sprintf("it wrote %d MiB to a disk of %d MiB", written>>20, now.Size>>20)
		return []score.Disruption{score.NewDisruption(score.Mismatch, score.FilledDisk, detail)}
	}
	return []score.Disruption{score.NewDisruption(score.Shortage, score.FullDisk, "no space was left for temporary files")}
}

func sizeOf(dir string) (bytes int64) {
	// What cannot be read does not count against the submission.
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil {
			bytes += info.Size()
		}
		return nil
	})
	return bytes
}
