// Package hosts makes machines for tests: network namespaces with addresses of their own. What
// they send to each other passes through this process, which delays it or drops it. Only tests
// use this package. They need root.
package hosts

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// mtu is large, so that few packets pass through this process.
const mtu = 32 << 10

// Host is one machine.
type Host struct {
	Name, Address string
	Group         int       // see Network.Shape
	holder        *exec.Cmd // keeps the namespace
	device        *os.File
}

// Command returns a command that runs on the host.
func (h *Host) Command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command("nsenter", append([]string{"--target", strconv.Itoa(h.holder.Process.Pid), "--net", name}, args...)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} // a test that is killed cleans up nothing
	return cmd
}

// Network connects hosts.
type Network struct {
	Hosts []*Host

	delay, loseEvery atomic.Int64 // see Shape
	passed, lost     atomic.Int64 // packets between groups

	mu   sync.RWMutex
	cut  func(from, to *Host) bool
	done chan struct{}
}

// New makes a host for each name. group is that of the host with the given index.
func New(names []string, group func(i int) int) (*Network, error) {
	if len(names) > 250 {
		return nil, errors.New("at most 250 hosts")
	}
	n := &Network{done: make(chan struct{})}
	for i, name := range names {
		n.Hosts = append(n.Hosts, &Host{Name: name, Address: fmt.Sprintf("10.99.0.%d", i+1), Group: group(i)})
	}
	// The kernel kills the holders when the thread that started them ends, as it does if this
	// process is killed. So that thread does nothing else.
	started := make(chan error)
	go func() {
		runtime.LockOSThread()
		var err error
		for _, h := range n.Hosts {
			h.holder = exec.Command("sleep", "infinity")
			h.holder.SysProcAttr = &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
			if err = h.holder.Start(); err != nil {
				h.holder = nil
				break
			}
		}
		started <- err
		<-n.done
	}()
	err := <-started
	for i := 0; i < len(n.Hosts) && err == nil; i++ {
		err = n.Hosts[i].connect()
	}
	if err != nil {
		n.Close()
		return nil, err
	}
	for _, h := range n.Hosts {
		go n.forward(h)
	}
	return n, nil
}

// Close removes all hosts. What still runs on them loses its network.
func (n *Network) Close() {
	for _, h := range n.Hosts {
		if h.device != nil {
			h.device.Close()
		}
		if h.holder != nil {
			_ = h.holder.Process.Kill()
			_ = h.holder.Wait() // killed
		}
	}
	close(n.done)
}

// Shape sets the round trip between hosts of different groups, and that one in loseEvery of their
// packets is lost; 0 loses none. The group -1 is near to all.
func (n *Network) Shape(roundTrip time.Duration, loseEvery int) {
	n.delay.Store(int64(roundTrip / 2))
	n.loseEvery.Store(int64(loseEvery))
}

// Lost returns the number of packets that were lost because of Shape.
func (n *Network) Lost() int64 { return n.lost.Load() }

// Cut drops all packets for which cut is true; nil drops none.
func (n *Network) Cut(cut func(from, to *Host) bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.cut = cut
}

// connect gives the host a network device, the other end of which is in this process.
func (h *Host) connect() error {
	opened := make(chan error)
	go func() {
		runtime.LockOSThread() // and never unlocked: this thread ends in the host's namespace
		opened <- h.open()
	}()
	if err := <-opened; err != nil {
		return fmt.Errorf("a network device for %s: %w", h.Name, err)
	}
	for _, args := range [][]string{
		{"address", "add", h.Address + "/24", "dev", "net0"}, {"link", "set", "net0", "mtu", strconv.Itoa(mtu), "up"}, {"link", "set", "lo", "up"},
	} {
		if out, err := h.Command("ip", args...).CombinedOutput(); err != nil {
			return fmt.Errorf("ip %v on %s: %w: %s", args, h.Name, err, out)
		}
	}
	return nil
}

func (h *Host) open() error {
	namespace, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", h.holder.Process.Pid))
	if err != nil {
		return err
	}
	defer namespace.Close()
	if err := unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET); err != nil {
		return err
	}
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return err
	}
	request, err := unix.NewIfreq("net0")
	if err != nil {
		return err
	}
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	if err := unix.IoctlIfreq(fd, unix.TUNSETIFF, request); err != nil {
		return errors.Join(err, unix.Close(fd))
	}
	h.device = os.NewFile(uintptr(fd), "net0")
	return nil
}

type packet struct {
	due  time.Time
	data []byte
}

// forward passes on what a host sends, until the network is closed.
func (n *Network) forward(from *Host) {
	queues := make([]chan packet, len(n.Hosts)) // one for each receiver keeps the order
	for i, to := range n.Hosts {
		queues[i] = make(chan packet, 4096)
		defer close(queues[i])
		go to.deliver(queues[i])
	}
	buffer := make([]byte, mtu+100)
	for {
		size, err := from.device.Read(buffer)
		if err != nil {
			return
		}
		if size < 20 || buffer[0]>>4 != 4 {
			continue // not IPv4
		}
		index := int(binary.BigEndian.Uint32(buffer[16:20])&0xff) - 1
		if index < 0 || index >= len(n.Hosts) {
			continue
		}
		to, p := n.Hosts[index], packet{due: time.Now(), data: append([]byte(nil), buffer[:size]...)}
		if from.Group != to.Group && from.Group >= 0 && to.Group >= 0 {
			if every := n.loseEvery.Load(); every > 0 && n.passed.Add(1)%every == 0 {
				n.lost.Add(1)
				continue
			}
			p.due = p.due.Add(time.Duration(n.delay.Load()))
		}
		n.mu.RLock()
		dropped := n.cut != nil && n.cut(from, to)
		n.mu.RUnlock()
		if dropped {
			continue
		}
		select {
		case queues[index] <- p:
		default: // full, as that of a router can be
		}
	}
}

// deliver gives packets to the host when they are due. It waits with a timer of the kernel: time.Sleep
// rounds up to milliseconds, which would double a round trip of 1 ms.
func (h *Host) deliver(packets <-chan packet) {
	fd, _ := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC) // if not, setting it fails
	timer := os.NewFile(uintptr(fd), "timer")
	defer timer.Close()
	var expirations [8]byte
	for p := range packets {
		if wait := time.Until(p.due); wait > 0 {
			if unix.TimerfdSettime(fd, 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(int64(wait))}, nil) == nil {
				_, _ = timer.Read(expirations[:])
			}
			time.Sleep(time.Until(p.due)) // only if the timer has failed
		}
		_, _ = h.device.Write(p.data) // a host that is gone loses what it is sent
	}
}
