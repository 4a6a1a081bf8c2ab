// Command server is one node of the bank. It stores its part of the balances on disk,
// replicates every change to the other nodes of its cluster, and serves the gRPC
// services Bank, Control and Inspect.
//
//	paxbank-server --id n1 --listen 127.0.0.1:7001 --data DIR
//	       [--topology FILE [--new | --accept-loss]] [--early-release]
//	       [--tls DIR] [--metrics ADDR [--pprof]] [--log-level warn] [--log-json]
//	paxbank-server --check --topology FILE
//	paxbank-server certificates DIR [--topology FILE]
//
// Without --topology it waits to be configured over gRPC. The exit code is 0 after a
// signal, 64 if the command line or the topology file is invalid, 69 if it cannot
// listen, and 70 if its data directory cannot be used, its disk fails or an invariant
// is violated.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"google.golang.org/grpc"

	"paxbank/internal/auth"
	"paxbank/internal/topology"
	"paxbank/internal/version"
	"paxbank/server/service"
	"paxbank/server/storage"
	"paxbank/server/transport"
)

// Exit codes, as in sysexits.h.
const (
	exitUsage       = 64
	exitUnavailable = 69
	exitSoftware    = 70
)

const (
	// stopTimeout is the time from a signal to the end of the process, of which the system
	// gets exitTime.
	stopTimeout = time.Second
	exitTime    = 100 * time.Millisecond
	// drainTimeout is the part of it for the calls in progress.
	drainTimeout = stopTimeout / 2
)

// failure is an error with its exit code.
type failure struct {
	code int
	err  error
}

func (f *failure) Error() string { return f.err.Error() }
func (f *failure) Unwrap() error { return f.err }

func fail(code int, format string, args ...any) error {
	return &failure{code, fmt.Errorf(format, args...)}
}

func main() {
	_ = runInBackground() // optional: the node works without it, only slower
	os.Exit(exitCode(run(os.Args[1:], os.Stderr)))
}

// exitCode reports err, if any, in one line.
func exitCode(err error) int {
	if err == nil || errors.Is(err, flag.ErrHelp) {
		return 0
	}
	fmt.Fprintf(os.Stderr, "server: %v\n", err)
	if f, ok := errors.AsType[*failure](err); ok {
		return f.code
	}
	return exitSoftware
}

type options struct {
	id, listen, data  string
	topology, metrics string
	tls               string
	pprof, newBank    bool
	acceptLoss        bool
	earlyRelease      bool
	logLevel          slog.Level
	logJSON           bool
	version           bool
	check             bool
}

const usage = `usage: paxbank-server --id n1 --listen ADDR --data DIR [flags]
       paxbank-server certificates DIR [--topology FILE]

One node of the bank. Without --topology it waits until it is configured over gRPC.

  --id NAME         name of this node in the topology
  --listen ADDR     host:port or unix:///path to serve gRPC on; beyond this machine
                    only with --tls
  --data DIR        data directory; created if it does not exist
  --topology FILE   configure the node from this file and connect it at once
  --check           only check the file of --topology, and start no node
  --new             there is no bank yet: with an empty data directory, do not wait
                    for all other nodes of the cluster to say so. Never use it to
                    replace a disk
  --accept-loss     the disks of all other nodes of the cluster are lost for good:
                    go on from what this one has, once the others run with empty
                    data directories. What only they had is lost
  --early-release   unlock the sender and answer a cross-shard transfer as soon
                    as its commit is chosen, before the participant acknowledges
  --tls DIR         mutual TLS with DIR/cert.pem, key.pem and ca.pem
  --metrics ADDR    serve Prometheus metrics on host:port; without a host on
                    loopback; with port 0 on a free port, which the log names
  --pprof           serve profiles beside the metrics
  --log-level LEVEL debug, info, warn (default) or error
  --log-json        log JSON lines
  --version         print the version

Calls of Control need the token in PAXBANK_CONTROL_TOKEN, if it is set. With
--topology, and neither that token nor --tls, Control answers only Status.
"certificates" creates a test authority in DIR, and below it a directory for
--tls for every node (without a topology, those of the default bank) and for the
client.
`

func parse(args []string, stderr io.Writer) (options, error) {
	var o options
	level := "warn"
	fs := flag.NewFlagSet("paxbank-server", flag.ContinueOnError)
	fs.SetOutput(io.Discard) // errors are printed in one line instead
	fs.StringVar(&o.id, "id", "", "")
	fs.StringVar(&o.listen, "listen", "", "")
	fs.StringVar(&o.data, "data", "", "")
	fs.StringVar(&o.topology, "topology", "", "")
	fs.StringVar(&o.metrics, "metrics", "", "")
	fs.StringVar(&o.tls, "tls", "", "")
	fs.BoolVar(&o.pprof, "pprof", false, "")
	fs.BoolVar(&o.newBank, "new", false, "")
	fs.BoolVar(&o.acceptLoss, "accept-loss", false, "")
	fs.BoolVar(&o.earlyRelease, "early-release", false, "")
	fs.StringVar(&level, "log-level", level, "")
	fs.BoolVar(&o.logJSON, "log-json", false, "")
	fs.BoolVar(&o.version, "version", false, "")
	fs.BoolVar(&o.check, "check", false, "")
	err := fs.Parse(args)
	switch {
	case errors.Is(err, flag.ErrHelp):
		fmt.Fprint(stderr, usage)
		return o, err
	case err != nil:
		return o, fail(exitUsage, "%v; see paxbank-server --help", err)
	case fs.NArg() > 0:
		return o, fail(exitUsage, "unexpected argument %q; see paxbank-server --help", fs.Arg(0))
	case o.check && o.topology == "":
		return o, fail(exitUsage, "--check needs --topology FILE")
	case o.version, o.check:
		return o, nil
	}
	for _, f := range []struct{ name, value string }{{"id", o.id}, {"listen", o.listen}, {"data", o.data}} {
		if f.value == "" {
			return o, fail(exitUsage, "--%s is missing; see paxbank-server --help", f.name)
		}
	}
	if o.logLevel.UnmarshalText([]byte(level)) != nil {
		return o, fail(exitUsage, "--log-level must be debug, info, warn or error, not %q", level)
	}
	if _, _, err := network(o.listen); err != nil {
		return o, fail(exitUsage, "--listen %s: %v", o.listen, err)
	}
	if o.tls == "" && !onlyLocal(o.listen) {
		return o, fail(exitUsage, "--listen %s can be reached from other machines, which needs mutual TLS: add --tls DIR (paxbank-server certificates DIR creates one), or listen on 127.0.0.1", o.listen)
	}
	if o.newBank && o.topology == "" {
		return o, fail(exitUsage, "--new needs --topology FILE")
	}
	if o.acceptLoss && (o.topology == "" || o.newBank) {
		return o, fail(exitUsage, "--accept-loss needs --topology FILE, and excludes --new")
	}
	if o.metrics != "" {
		if kind, _, err := network(o.metrics); err != nil || kind != "tcp" {
			return o, fail(exitUsage, "--metrics must be host:port, not %q", o.metrics)
		}
		if host, port, _ := net.SplitHostPort(o.metrics); host == "" {
			o.metrics = net.JoinHostPort("127.0.0.1", port)
		}
	} else if o.pprof {
		return o, fail(exitUsage, "--pprof needs --metrics ADDR, where profiles are served")
	}
	return o, nil
}

// onlyLocal reports whether an address can be reached from this machine only. Host
// names other than localhost may resolve to any address.
func onlyLocal(listen string) bool {
	kind, name, err := network(listen)
	if err != nil || kind == "unix" {
		return err == nil
	}
	host, _, _ := net.SplitHostPort(name) // network has checked it
	ip := net.ParseIP(host)
	return strings.EqualFold(host, "localhost") || ip != nil && ip.IsLoopback()
}

// network splits a listen address into the arguments of net.Listen.
func network(address string) (kind, name string, err error) {
	if path, ok := strings.CutPrefix(address, "unix:"); ok {
		path = strings.TrimPrefix(path, "//")
		if path == "" {
			return "", "", errors.New("the path of the socket is missing")
		}
		return "unix", path, nil
	}
	_, port, err := net.SplitHostPort(address)
	if err != nil || port == "" {
		return "", "", errors.New("it must be host:port or unix:///path")
	}
	if _, err := net.LookupPort("tcp", port); err != nil {
		return "", "", fmt.Errorf("%q is not a port", port)
	}
	return "tcp", address, nil
}

// serverListener listens on an address that no other process uses.
func serverListener(flagName, address string) (net.Listener, error) {
	kind, name, err := network(address)
	if err != nil {
		return nil, fail(exitUsage, "--%s %s: %v", flagName, address, err)
	}
	if kind == "unix" {
		if info, err := os.Lstat(name); err == nil && info.Mode().Type() != os.ModeSocket {
			return nil, fail(exitUnavailable, "cannot listen on %s: the path exists and is not a socket; choose another --%s", address, flagName)
		}
		// A killed node leaves its socket behind. One that answers belongs to another
		// process.
		if c, err := net.DialTimeout(kind, name, time.Second); err == nil {
			_ = c.Close()
			return nil, fail(exitUnavailable, "cannot listen on %s: another process is using it; choose another --%s", address, flagName)
		} else if errors.Is(err, syscall.ECONNREFUSED) {
			_ = os.Remove(name)
		}
	}
	l, err := net.Listen(kind, name)
	if errors.Is(err, syscall.EADDRINUSE) {
		return nil, fail(exitUnavailable, "cannot listen on %s: another process is using it; choose another --%s", address, flagName)
	}
	if err != nil {
		return nil, fail(exitUnavailable, "cannot listen on %s: %v", address, err)
	}
	return l, nil
}

// identityOf loads the directory of --tls; nil without the flag.
func identityOf(o *options) (*auth.Identity, error) {
	if o.tls == "" {
		return nil, nil
	}
	identity, err := auth.Load(o.tls)
	if err != nil {
		return nil, fail(exitUsage, "--tls: %v", err)
	}
	if identity.Name != o.id || !slices.Contains(identity.Roles, auth.RolePeer) {
		return nil, fail(exitUsage, "--tls %s: the certificate names %q with the roles %q, not the node %s", o.tls, identity.Name, identity.Roles, o.id)
	}
	return identity, nil
}

func run(args []string, stderr io.Writer) (err error) {
	if len(args) > 0 && args[0] == "certificates" {
		return certificates(args[1:], stderr)
	}
	o, err := parse(args, stderr)
	if err != nil {
		return err
	}
	if o.version {
		fmt.Println(version.Line("server"))
		return nil
	}
	if o.check {
		return checkTopology(o.topology)
	}
	identity, err := identityOf(&o)
	if err != nil {
		return err
	}
	token := os.Getenv(auth.TokenVariable)
	var topo *topology.Topology
	if o.topology != "" {
		if topo, err = readTopology(o.topology); err != nil {
			return err
		}
		if _, _, ok := topo.Lookup(o.id); !ok {
			return fail(exitUsage, "%s: node %s is not in the topology", o.topology, o.id)
		}
	}
	handler := slog.Handler(slog.NewTextHandler(stderr, &slog.HandlerOptions{Level: o.logLevel}))
	if o.logJSON {
		handler = slog.NewJSONHandler(stderr, &slog.HandlerOptions{Level: o.logLevel})
	}
	log := slog.New(handler).With("node", o.id)

	listener, err := serverListener("listen", o.listen)
	if err != nil {
		return err
	}
	defer listener.Close()

	// A node whose disk failed or whose invariants are violated must not send another
	// message, so the process ends at once, without the cleanup of run.
	var once sync.Once
	fatal := func(err error) {
		once.Do(func() {
			fmt.Fprintf(stderr, "server: %s: %v\n", o.id, err)
			os.Exit(exitSoftware)
		})
	}
	store, err := storage.Open(o.data, storage.Options{OnFatal: fatal})
	if err != nil {
		return fail(exitSoftware, "%v", err)
	}
	defer func() {
		if e := store.Close(); e != nil && err == nil {
			err = fail(exitSoftware, "data directory %s: %v", o.data, e)
		}
	}()
	if _, has := store.Identity(); o.acceptLoss && !has {
		return fail(exitUsage, "--accept-loss: data directory %s is empty; only a node that has something of the bank can go on", o.data)
	}
	node, err := service.New(service.Options{
		ID: o.id, Store: store, Transport: transport.New(log, identity), AcceptLoss: o.acceptLoss, Fatal: fatal, Log: log,
		EarlyRelease: o.earlyRelease,
	})
	if err != nil {
		return fail(exitSoftware, "%v", err)
	}
	defer node.Close()

	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer cancel()
	// A disk that hangs would hold up the cleanup. Nothing acknowledged depends on that.
	disarm := context.AfterFunc(ctx, func() {
		time.Sleep(stopTimeout - exitTime)
		os.Exit(0)
	})
	defer disarm()
	if o.metrics != "" {
		address, stop, err := serveMetrics(o.metrics, node, o.pprof)
		if err != nil {
			return err
		}
		defer stop()
		fmt.Fprintf(stderr, "%s serves metrics on %s\n", o.id, address)
	}
	if topo != nil {
		if err := node.Standalone(ctx, topo, o.newBank); err != nil {
			return fail(exitSoftware, "%v", err)
		}
	}
	refused := func(err error) { log.Warn(err.Error()) }
	checks := auth.ServerOptions(o.id, identity, token, refused)
	if topo != nil && checks == nil {
		checks = append(checks, auth.OnlyStatus(o.id))
	}
	server := grpc.NewServer(append(service.ServerOptions(), checks...)...)
	node.Register(server)
	served := make(chan error, 1)
	go func() { served <- server.Serve(service.Listen(listener)) }()
	address := o.listen
	if a, ok := listener.Addr().(*net.TCPAddr); ok {
		address = a.String()
	}
	fmt.Fprintf(stderr, "%s listening on %s\n", o.id, address)
	go node.LogTroubles(ctx)

	select {
	case err := <-served:
		return fail(exitUnavailable, "stopped serving on %s: %v", o.listen, err)
	case <-ctx.Done():
	}
	cancel()     // a second signal kills the process
	node.Close() // closes the streams between nodes and fails the pending calls
	drain(server)
	return nil
}

// drain waits for the calls in progress. It leaves late ones to the end of the process, because
// even server.Stop waits for a connection that has sent nothing yet.
func drain(server *grpc.Server) {
	done := make(chan struct{})
	go func() {
		server.GracefulStop()
		close(done)
	}()
	select {
	case <-done:
	case <-time.After(drainTimeout):
	}
}
