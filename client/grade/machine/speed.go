package machine

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	pb "paxbank/proto/paxbank/v1"
)

// Speed has the durations of three operations that dominate the work of a bank.
type Speed struct {
	CPU  time.Duration `json:"cpu_ns"`  // hashing cpuBytes on each of cpuWorkers threads in parallel
	Sync time.Duration `json:"sync_ns"` // writing 4 KiB and syncing them to disk
	Call time.Duration `json:"call_ns"` // a gRPC call over the loopback interface
}

// Parameters of the measurement.
const (
	cpuWorkers = 2
	cpuBytes   = 4 << 20
	// minSamples is the minimum number of repetitions, and maxMeasureTime ends the
	// measurement: a disk that needs seconds for a sync is known to be slow after one.
	minSamples     = 5
	maxMeasureTime = 3 * time.Second
)

// SampleTime is how long each operation is repeated. The median is used, so short disturbances do not matter.
var SampleTime = 600 * time.Millisecond

// Reference is a virtual machine with two cores and a local disk. Deadlines and
// thresholds of suites refer to it. Package grade points it at its exported variable.
var Reference = Speed{CPU: 8 * time.Millisecond, Sync: time.Millisecond, Call: 100 * time.Microsecond}

// The weights of the operations in the factor. They correspond to a small cross-shard
// transfer, which waits for four synced writes and a dozen calls while other processes
// compete for the CPU.
const (
	cpuPart  = 0.5
	syncPart = 0.25
	callPart = 0.25
)

// SlowestFactor is the maximum factor of a machine for grading. Beyond it, elections and
// deadlines inside the submissions would fail, which the grader cannot extend.
const SlowestFactor = 4

// Factor returns how many times slower than the reference the machine is, at least 1.
func (s Speed) Factor() float64 {
	ratio := func(got, want time.Duration) float64 { return float64(got) / float64(want) }
	f := cpuPart*ratio(s.CPU, Reference.CPU) + syncPart*ratio(s.Sync, Reference.Sync) + callPart*ratio(s.Call, Reference.Call)
	return max(1, f)
}

// String describes the speed.
func (s Speed) String() string {
	return fmt.Sprintf("hashing %s (reference %s), sync %s (%s), call %s (%s)",
		round(s.CPU), Reference.CPU, round(s.Sync), Reference.Sync, round(s.Call), Reference.Call)
}

func round(d time.Duration) time.Duration { return d.Round(10 * time.Microsecond) }

// MeasureSpeed measures this machine. It takes about two seconds, at most three. dir
// must be on the disk where the nodes keep their data.
func MeasureSpeed(ctx context.Context, dir string) (s Speed, err error) {
	ctx, cancel := context.WithTimeout(ctx, maxMeasureTime)
	defer cancel()
	cpus := Read().CPUs
	if s.CPU, err = median(ctx, cpus, hashing); err != nil {
		return s, fmt.Errorf("measuring the processor: %w", err)
	}
	if s.Sync, err = measureSync(ctx, cpus, dir); err != nil {
		return s, fmt.Errorf("measuring the disk: %w", err)
	}
	if s.Call, err = measureCall(ctx, cpus); err != nil {
		return s, fmt.Errorf("measuring calls: %w", err)
	}
	return s, nil
}

// median returns the median duration of f. With a CPU quota the process is paused from
// time to time, which the median does not show. The result is therefore at least the CPU
// time of f divided by the available CPUs.
func median(ctx context.Context, cpus float64, f func() error) (time.Duration, error) {
	var times []time.Duration
	began := processorTime()
	for start := time.Now(); time.Since(start) < SampleTime || len(times) < minSamples; {
		before := time.Now()
		if err := f(); err != nil {
			return 0, err
		}
		times = append(times, time.Since(before))
		if ctx.Err() != nil {
			break // use the samples so far
		}
	}
	each := (processorTime() - began) / time.Duration(len(times))
	slices.Sort(times)
	return max(times[len(times)/2], time.Duration(float64(each)/cpus)), nil
}

// MaxContention is the contention from which a timeout is no evidence against a submission.
const MaxContention = 8

func hashing() error {
	block := make([]byte, 64<<10)
	var wg sync.WaitGroup
	for range cpuWorkers {
		wg.Go(func() {
			h := sha256.New()
			for range cpuBytes / len(block) {
				h.Write(block)
			}
		})
	}
	wg.Wait()
	return nil
}

// maxSyncFile keeps the measurement from filling a disk in memory, which takes hundreds of megabytes in its time.
const maxSyncFile = 256 << 10

func measureSync(ctx context.Context, cpus float64, dir string) (time.Duration, error) {
	f, err := os.Create(filepath.Join(dir, "speed"))
	if err != nil {
		return 0, err
	}
	defer os.Remove(f.Name())
	defer f.Close()
	block, size := make([]byte, 4<<10), int64(0)
	return median(ctx, cpus, func() error {
		if size >= maxSyncFile {
			size = 0
			if err := f.Truncate(0); err != nil {
				return err
			}
		}
		if _, err := f.WriteAt(block, size); err != nil {
			return err
		}
		size += int64(len(block))
		return f.Sync()
	})
}

// measureCall calls an unimplemented method. The error takes the same path as an answer.
func measureCall(ctx context.Context, cpus float64) (time.Duration, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	server := grpc.NewServer()
	pb.RegisterControlServer(server, pb.UnimplementedControlServer{})
	var wg sync.WaitGroup
	wg.Go(func() { _ = server.Serve(listener) }) // returns after Stop
	defer wg.Wait()
	defer server.Stop()
	conn, err := grpc.NewClient("passthrough:///"+listener.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy())
	if err != nil {
		return 0, err
	}
	defer conn.Close()
	control := pb.NewControlClient(conn)
	return median(ctx, cpus, func() error {
		_, err := control.Status(ctx, &pb.StatusRequest{})
		// gRPC can notice the deadline before the context does.
		if code := status.Code(err); code != codes.Unimplemented && code != codes.DeadlineExceeded && ctx.Err() == nil {
			return err
		}
		return nil
	})
}

// Scaled converts a duration on the reference machine to one on this machine.
func Scaled(d time.Duration, factor float64) time.Duration { return time.Duration(float64(d) * factor) }
