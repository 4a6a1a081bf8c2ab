package main

import (
	"fmt"
	"net/http"
	"net/http/pprof"
	"runtime"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"paxbank/server/service"
)

// readHeaderTimeout bounds how long a client may take to send its request.
const readHeaderTimeout = 5 * time.Second

// While a profile of them is taken, one of mutexFraction contention events on mutexes
// is recorded, and one blocking event per blockRate nanoseconds of waiting on average.
const (
	mutexFraction = 10
	blockRate     = 10_000
)

// serveMetrics serves Prometheus metrics, and profiles if requested, on the address
// that it returns, until stop is called.
func serveMetrics(address string, node *service.Node, profiles bool) (listening string, stop func(), err error) {
	l, err := serverListener("metrics", address)
	if err != nil {
		return "", nil, err
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(node.Collector(), collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	mux := http.NewServeMux()
	mux.Handle("/metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	mux.HandleFunc("/ready", func(w http.ResponseWriter, r *http.Request) { ready(w, node.Ready(r.Context())) })
	if profiles {
		serveProfiles(mux)
	}
	server := &http.Server{Handler: mux, ReadHeaderTimeout: readHeaderTimeout}
	go func() { _ = server.Serve(l) }()
	return l.Addr().String(), func() { _ = server.Close() }, nil
}

// ready answers whether the next node of a cluster may be stopped. If not, the status is 503,
// and the text says why.
func ready(w http.ResponseWriter, whyNot error) {
	if whyNot != nil {
		http.Error(w, whyNot.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ready")
}

func serveProfiles(mux *http.ServeMux) {
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	mux.Handle("/debug/pprof/mutex", recordDuring(pprof.Handler("mutex"), func(on int) { runtime.SetMutexProfileFraction(on * mutexFraction) }))
	mux.Handle("/debug/pprof/block", recordDuring(pprof.Handler("block"), func(on int) { runtime.SetBlockProfileRate(on * blockRate) }))
}

// recordDuring serves a profile that the runtime records only while a client requests
// one for a period (?seconds=10). Recording slows every wait a little, which a node
// that only serves metrics should not pay for. record is called with 1 and 0.
func recordDuring(profile http.Handler, record func(on int)) http.Handler {
	var mu sync.Mutex
	clients := 0
	count := func(by int) {
		mu.Lock()
		defer mu.Unlock()
		clients += by
		record(min(clients, 1))
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		count(1)
		defer count(-1)
		profile.ServeHTTP(w, r)
	})
}
