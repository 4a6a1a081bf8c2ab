package ports

import (
	"net"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

func TestTablesWithoutIPv6(t *testing.T) {
	const rest = " 00000000:00000000 00:00000000 00000000 0 0 "
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"net/tcp": {Data: []byte("head\n" +
			"   0: 0100007F:1F90 00000000:0000 0A" + rest + "11\n" +
			"1: 0100007F:1F91 0100007F:0050 06" + rest + "0\n")},
		"net/udp": {Data: []byte("head\n0: 0100007F:0035 00000000:0000 07" + rest + "12 2 0 0\n")},
		"net/unix": {Data: []byte("Num RefCount Protocol Flags Type St Inode Path\n" +
			"0: 2 0 00010000 0001 01 13 /run/a.sock\n0: 2 0 00000000 0001 03 14\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	ip, ipErr := Network(dir).IP()
	unix, unixErr := Network(dir).Unix()
	loopback := net.IPv4(127, 0, 0, 1)
	want := []Socket{
		{Protocol: "tcp", IP: loopback, Port: 8080, Listens: true, Inode: 11},
		{Protocol: "tcp", IP: loopback, Port: 8081, Peer: 80},
		{Protocol: "udp", IP: loopback, Port: 53, Inode: 12},
		{Protocol: "unix", Path: "/run/a.sock", Listens: true, Inode: 13},
	}
	if diff := cmp.Diff(want, append(ip, unix...)); diff != "" || ipErr != nil || unixErr != nil {
		t.Error(diff, ipErr, unixErr)
	}
	if diff := cmp.Diff(map[int]bool{8080: true}, Network(dir).Listening()); diff != "" {
		t.Error(diff)
	}
	if _, err := Network(filepath.Join(dir, "net")).IP(); err == nil {
		t.Error("no error without tables")
	}
}

func TestListenersOnIPv6(t *testing.T) {
	const host = "00000000000000000000000000000000"
	dir := t.TempDir()
	table := "  sl  local_address remote_address st\n" +
		"   0: " + host + ":1F91 " + host + ":0050 01\n" +
		"1000: " + host + ":1F90 " + host + ":0000 0A\n"
	if err := os.CopyFS(dir, fstest.MapFS{"net/tcp6": {Data: []byte(table)}}); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(map[int]bool{8080: true}, Network(dir).Listening()); diff != "" {
		t.Error(diff)
	}
}
