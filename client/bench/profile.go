package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/pprof"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/nodes/launch"
	"paxbank/client/support/userfile"
)

// profileKinds are the profiles: their names in file names and under /debug/pprof/.
var profileKinds = []struct{ file, path string }{{"cpu", "profile"}, {"allocs", "allocs"}, {"mutex", "mutex"}, {"block", "block"}}

const (
	// profileGrace is the time that a profile may take after its end.
	profileGrace = 30 * time.Second
	// lastCollection is how long before the end of an allocation profile the last garbage
	// collection starts.
	lastCollection = 200 * time.Millisecond
	// Sampling of mutex contention (one event in driverMutexFraction) and of other waits
	// (one per driverBlockRate nanoseconds) in this process, as in our server.
	driverMutexFraction = 10
	driverBlockRate     = 10_000
)

// profiler takes profiles of the nodes and of this process while a load runs.
type profiler struct {
	dir     string
	seconds int
	targets []profileTarget
	client  http.Client
	running sync.WaitGroup
	errs    []error // by target and kind
	driver  *http.Server
}

// profileTarget is a process that serves pprof.
type profileTarget struct{ name, address string }

// profileCommand returns the command of our server with pprof enabled.
func profileCommand(command []string) ([]string, error) {
	if len(command) == 0 {
		var err error
		if command, err = launch.DefaultCommand(); err != nil {
			return nil, err
		}
	}
	return append(slices.Clone(command), "--metrics", "127.0.0.1:0", "--pprof"), nil
}

// metricsLine matches the line in which our server prints the address of pprof.
var metricsLine = regexp.MustCompile(`(?m)^\S+ serves metrics on (\S+)$`)

// profileAddress returns the address of a node's pprof from its log. After restarts the
// last one counts.
func profileAddress(log string) (string, error) {
	data, err := os.ReadFile(log)
	if err != nil {
		return "", err
	}
	all := metricsLine.FindAllSubmatch(data, -1)
	if len(all) == 0 {
		return "", fmt.Errorf("%s does not contain the address of the profiles", filepath.Base(log))
	}
	return string(all[len(all)-1][1]), nil
}

// newProfiler serves pprof for this process, and reads the addresses of the nodes from
// their logs in logDir. Profiles are written to dir, which is created. The caller has to
// call stop.
func newProfiler(dir string, window time.Duration, logDir string, nodes []*peer) (*profiler, error) {
	p := &profiler{dir: dir, seconds: int(window / time.Second)}
	p.client.Transport = &http.Transport{DisableKeepAlives: true} // without the proxy of the environment
	p.client.Timeout = window + profileGrace
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("--profile: %w", err)
	}
	for _, n := range nodes {
		address, err := profileAddress(filepath.Join(logDir, n.id+".log"))
		if err != nil {
			return nil, fmt.Errorf("--profile: node %s: %w", n.id, err)
		}
		p.targets = append(p.targets, profileTarget{n.id, address})
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("--profile: %w", err)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	p.driver = &http.Server{Handler: mux, ReadHeaderTimeout: callTimeout}
	go func() { _ = p.driver.Serve(l) }() // until stop
	p.targets = append(p.targets, profileTarget{"driver", l.Addr().String()})
	runtime.SetMutexProfileFraction(driverMutexFraction)
	runtime.SetBlockProfileRate(driverBlockRate)
	return p, nil
}

// start starts all profiles concurrently.
func (p *profiler) start(ctx context.Context) {
	p.errs = make([]error, len(p.targets)*len(profileKinds))
	for i, t := range p.targets {
		for j, kind := range profileKinds {
			p.running.Go(func() {
				take := p.take
				if kind.path == "allocs" {
					take = p.takeAllocs
				}
				if err := take(ctx, t, kind.path, filepath.Join(p.dir, t.name+"."+kind.file+".pprof")); err != nil {
					p.errs[i*len(profileKinds)+j] = fmt.Errorf("--profile: %s profile of %s: %w", kind.file, t.name, err)
				}
			})
		}
	}
}

// take takes one profile and writes it to a file.
func (p *profiler) take(ctx context.Context, t profileTarget, path, file string) error {
	data, err := p.get(ctx, t, fmt.Sprintf("%s?seconds=%d", path, p.seconds))
	if err != nil {
		return err
	}
	_, err = userfile.File{Path: file, Mode: 0o644}.Replace(data)
	return err
}

// keepProfile copies a file that a profile is about to replace, and says so.
func keepProfile(path string, notes io.Writer) error {
	kept, err := userfile.File{Path: path}.Keep()
	if kept != "" {
		fmt.Fprintln(notes, userfile.Note(path, kept))
	}
	return err
}

// takeAllocs is take for allocations. The profile covers the time up to the last garbage
// collection, so it triggers one at the start and one shortly before the end.
func (p *profiler) takeAllocs(ctx context.Context, t profileTarget, path, file string) error {
	const collect = "heap?gc=1"
	if _, err := p.get(ctx, t, collect); err != nil {
		return err
	}
	var last error
	var wg sync.WaitGroup
	wg.Go(func() {
		select {
		case <-time.After(time.Duration(p.seconds)*time.Second - lastCollection):
			_, last = p.get(ctx, t, collect)
		case <-ctx.Done():
			last = ctx.Err()
		}
	})
	err := p.take(ctx, t, path, file)
	wg.Wait()
	return errors.Join(err, last)
}

// get requests a path below /debug/pprof/.
func (p *profiler) get(ctx context.Context, t profileTarget, what string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+t.address+"/debug/pprof/"+what, nil)
	if err != nil {
		return nil, err
	}
	reply, err := p.client.Do(request)
	if err != nil {
		return nil, err
	}
	defer reply.Body.Close()
	data, err := io.ReadAll(reply.Body)
	if err != nil {
		return nil, err
	}
	if reply.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %.200s", reply.Status, data)
	}
	return data, nil
}

// wait waits until all profiles are written.
func (p *profiler) wait() error {
	p.running.Wait() // every request has a time limit
	return errors.Join(p.errs...)
}

// stop stops serving pprof. REQUIRES: wait has returned.
func (p *profiler) stop() {
	_ = p.driver.Close() // no request is left
	runtime.SetMutexProfileFraction(0)
	runtime.SetBlockProfileRate(0)
}
