package service

import (
	"errors"
	"io"
	"net"
	"path/filepath"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// BenchmarkSyncsAndMessages has only what a transfer of a single caller must wait for: four messages over TCP, and the
// syncs of the leader and of one follower, side by side. No bank can be faster on the disk of TMPDIR.
func BenchmarkSyncsAndMessages(b *testing.B) {
	var nodes sync.WaitGroup
	b.Cleanup(nodes.Wait)
	leaderLog, followerLog := newBareLog(b), newBareLog(b)
	toLeader, fromCaller := connectedPair(b)
	toFollower, fromLeader := connectedPair(b)

	nodes.Go(func() {
		defer fromLeader.Close()
		for receiveBare(fromLeader) == nil && followerLog.add() == nil && sendBare(fromLeader) == nil {
		}
	})
	nodes.Go(func() {
		defer fromCaller.Close()
		defer toFollower.Close()
		for receiveBare(fromCaller) == nil {
			if errors.Join(sendBare(toFollower), leaderLog.add(), receiveBare(toFollower), sendBare(fromCaller)) != nil {
				return
			}
		}
	})

	defer toLeader.Close()
	for b.Loop() {
		if err := errors.Join(sendBare(toLeader), receiveBare(toLeader)); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "transfers/s")
}

const (
	bareRecordBytes = 256
	bareLogBytes    = 4 << 20
)

// bareLog writes into space that the file already has, as the server does.
type bareLog struct {
	file vfs.File
	at   int64
}

func newBareLog(b *testing.B) *bareLog {
	file, err := vfs.Default.Create(filepath.Join(b.TempDir(), "log"), vfs.WriteCategoryUnspecified)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { file.Close() })

	_, err = file.Write(make([]byte, bareLogBytes))
	if err := errors.Join(err, file.Sync()); err != nil {
		b.Fatal(err)
	}
	return &bareLog{file: file}
}

func (l *bareLog) add() error {
	_, err := l.file.WriteAt(make([]byte, bareRecordBytes), l.at)
	l.at = (l.at + bareRecordBytes) % bareLogBytes
	return errors.Join(err, l.file.SyncData())
}

func connectedPair(b *testing.B) (dialed, accepted net.Conn) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	defer listener.Close()

	if dialed, err = net.Dial("tcp", listener.Addr().String()); err != nil {
		b.Fatal(err)
	}
	if accepted, err = listener.Accept(); err != nil {
		b.Fatal(err)
	}
	return dialed, accepted
}

func sendBare(conn net.Conn) error {
	_, err := conn.Write(make([]byte, bareRecordBytes))
	return err
}

func receiveBare(conn net.Conn) error {
	_, err := io.ReadFull(conn, make([]byte, bareRecordBytes))
	return err
}
