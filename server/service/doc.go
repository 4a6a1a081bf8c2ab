// Package service runs a replica: it turns requests and messages into events, and
// effects into disk writes, messages and answers. It also implements the gRPC services
// Bank, Control and Inspect.
//
// One goroutine, the event loop, owns the replica. It drains its queue, calls Step,
// passes records to the writer, sends the messages that wait for no write, and answers
// clients. The writer makes all records that have accumulated durable with one synced
// write while the event loop continues; then the messages that waited for the write are
// sent. Inspect calls run in the event loop, between two steps. Every wait has a
// deadline.
//
// Configure and Reset replace the event loop and its replica (an incarnation) as a
// whole, so that no message, write or answer of one epoch can reach the next.
//
// # Files
//
//	eventloop.go        the event loop
//	sendafterwrite.go   messages wait until the write that they rely on is on disk
//	writer.go           group commit
//	node.go             starting, configuring and stopping a node
//	standalone.go       a node that is started with a topology
//	ready.go            whether a node can serve, and another may be stopped
//	echo.go             a round trip to the leader
//	troublelog.go       logging of why a node cannot serve
//	bank.go             Submit, Read and Resolve
//	stream.go           SubmitStream and ReadStream
//	control.go          Configure, Reset, SetLive and Status
//	inspect.go          the calls of Inspect
//	calls.go            where answers go
//	waiters.go          unary calls while they wait
//	calltable.go        the calls without an answer
//	wire.go             encoding of the streams' messages
//	requestmemory.go    bounds of connections, calls and undecoded requests
//	largecalls.go       bounds of large requests and answers
//	metrics.go          Prometheus metrics
//	dropped.go          logging of dropped messages
package service
