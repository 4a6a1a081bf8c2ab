// Package bench measures the throughput and latency of a bank: `paxbank bench`. It runs a
// workload, checks the state of the nodes afterwards, and reports the results with all
// settings that they depend on.
//
//	code, err := command.Run(ctx, bench.Env{Stdout: os.Stdout, Command: nodes, Dir: dir})
//
// benchmark.go has the steps: start the nodes (setup.go), choose the load, measure it
// (measurement.go), audit the bank (audit.go), judge the run (verdict.go) and write the result
// (ending.go). A baseline is read in stored.go, gives its workload in inherit.go, and is judged against in change.go.
// figures.go has a row for each figure. Below this folder, package
// workload draws the operations, wire encodes them, peak chooses loads, and chart draws the plots.
// A node that ends by itself, or a full disk, ends a benchmark at once (watch.go).
//
// # Load
//
// Logical clients draw their operations from a seed. In a closed loop each client has a
// fixed number of operations in flight and starts the next one when one has ended. In an
// open loop operations start by a schedule, however slow the bank is, and their latency
// counts from the scheduled time. A stall therefore delays every operation that was
// scheduled during it; leaving these out is known as coordinated omission. The deadline
// runs from that time too, and every operation that was due ends in exactly one count.
//
// If the user names no load, short trials first find the one with the highest throughput
// (search.go). Each run is then followed by a light load, whose latency has no queueing in it
// (light.go).
//
// The load generator shares the machine with the nodes, so its own cost lowers the result.
// One worker for each cluster sends the transfers over one stream, in batches: one
// goroutine sends, another one receives. The path of a transfer has no allocation, no map
// and no goroutine of its own. A client has its own client_id in each cluster, with
// consecutive timestamps, so that nodes can forget old outcomes one by one. Reads have
// workers of the same kind. Unary calls are used with --unary, and for reads that a stream
// did not answer. Transfers with an unknown outcome are resolved later.
//
// # Validity of a result
//
// After a run the nodes become idle, and the audit checks that the balances add up to the
// initial total, that live replicas are equal, that every balance matches the committed
// transfers, and that the nodes applied an entry for every commit. With reads only, every
// read must return the initial balance. A run that fails a check has no rates. A run without a
// commit is void, and so is a uniform workload of which less than 99 % committed.
// Percentiles with fewer than
// ten samples beyond them are omitted, and so are confidence intervals of fewer than six
// runs.
//
// With --delay the nodes talk through the proxy of package links. The preset cost runs no
// load: it observes single transfers there, and package cost derives the figures.
//
// With --floor the machine is measured as well: how many syncs and messages the same
// machine can do at best.
package bench
