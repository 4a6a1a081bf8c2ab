package ports

import (
	"net"
	"testing"
)

// A reserved port is given to nobody else, and the program that it is for can listen on it.
func TestReservation(t *testing.T) {
	p, err := (Range{20_000, 30_000, 1}).Reserve()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := (Range{p.number, p.number, 1}).Reserve(); err == nil {
		t.Error("the port was reserved twice")
	}
	if _, err := (Range{p.number, p.number, 1}).Listen(); err == nil {
		t.Error("Listen took the reserved port")
	}
	l, err := net.Listen("tcp", p.Address())
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	datagrams, err := net.ListenPacket("udp", p.Address())
	if err != nil {
		t.Fatalf("the program cannot use its port for UDP too: %v", err)
	}
	defer datagrams.Close()
	p.Release()
	if _, err := (Range{p.number, p.number, 1}).Reserve(); err == nil {
		t.Error("a port in use was reserved")
	}
}

func TestAdd(t *testing.T) {
	for address, want := range map[string]string{"127.0.0.1:7000": "127.0.0.1:7500", "[::1]:1": "[::1]:501", "unix:///n1": "unix:///n1"} {
		if got := Add(address, 500); got != want {
			t.Errorf("%s: got %s, want %s", address, got, want)
		}
	}
}
