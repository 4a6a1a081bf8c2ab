package load

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
)

func TestListeners(t *testing.T) {
	// listen opens an address, and hands it to a new process.
	listen := func(network, address string) (string, int) {
		listener, err := net.Listen(network, address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { listener.Close() })
		file, err := listener.(interface{ File() (*os.File, error) }).File()
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		holder := exec.CommandContext(t.Context(), "sleep", "3600")
		holder.ExtraFiles = []*os.File{file}
		if err := holder.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = holder.Wait() })
		return listener.Addr().String(), holder.Process.Pid
	}
	tcp, first := listen("tcp", "127.0.0.1:0")
	path, second := listen("unix", filepath.Join(t.TempDir(), "s"))
	_, port, _ := net.SplitHostPort(tcp)

	if pids, isAll := Listeners([]string{tcp, "unix://" + path}); !isAll || !slices.Contains(pids, first) || !slices.Contains(pids, second) {
		t.Errorf("%v, %t; want %d and %d", pids, isAll, first, second)
	}
	if pids, isAll := Listeners([]string{tcp, "192.0.2.1:" + port}); isAll || slices.Contains(pids, second) {
		t.Errorf("with an address of another machine: %v, %t", pids, isAll)
	}
}
