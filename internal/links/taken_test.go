package links

import (
	"net"
	"net/netip"
	"testing"
)

func TestTaken(t *testing.T) {
	// As on macOS and Windows.
	for listener, want := range map[string]bool{"127.0.0.1:7": true, "0.0.0.0:7": true, "[::]:7": true, "0.0.0.0:8": false} {
		if got := taken(7, func(_ string, address netip.AddrPort) bool { return address.String() == listener }); got != want {
			t.Errorf("with a listener on %s: %t", listener, got)
		}
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if !taken(l.Addr().(*net.TCPAddr).Port, inUse) || taken(0, inUse) {
		t.Error("want a port with a listener to be taken, and port 0 to be free")
	}
}
