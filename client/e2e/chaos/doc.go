// Package chaos tests a bank of real server processes under load while nodes are
// killed, suspended and disconnected, and checks that no acknowledged transfer is lost
// or applied twice. The package contains only tests.
//
//	go test -tags long ./client/e2e/chaos          the short run, as in CI
//	CHAOS_TIME=2m go test -timeout 10m ./client/e2e/chaos -run TestChaos -v
//	CHAOS_SEED=42 ...                          the same faults and transfers again
//	CHAOS_ITEMS=33000000 ... -run TestNewFollower   a state of 300 MB
//
// The simulator (server/sim) explores far more interleavings and repeats them exactly.
// These tests verify its assumptions about disks, sockets and kill -9.
package chaos
