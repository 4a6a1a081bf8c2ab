package internal_test

import (
	"net/url"
	"testing"

	"google.golang.org/grpc/resolver"

	"paxbank/internal/grpcopts"
)

func TestGRPCDialsTheAddressOfATarget(t *testing.T) {
	for _, address := range []string{"127.0.0.1:7001", "[::1]:7001", "[fe80::1%eth0]:7001", "[fe80::1%12]:7001"} {
		u, err := url.Parse(grpcopts.Target(address))
		if err != nil {
			t.Errorf("%s: %v", address, err)
		} else if got := (resolver.Target{URL: *u}).Endpoint(); got != address {
			t.Errorf("gRPC dials %s, want %s", got, address)
		}
	}
}
