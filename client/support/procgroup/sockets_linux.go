package procgroup

import (
	"encoding/binary"
	"errors"
	"math"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"paxbank/client/support/textfmt"
)

// overBuffers returns the limit that the sockets in the group's network exceed, or "".
func (g *Group) overBuffers() string {
	if g.Network == 0 || time.Now().Before(g.next) { // nothing has started, or it takes long
		return ""
	}
	// The kernel tells at once how many local sockets this network has, closed ones
	// included while nobody has read what they sent, and what all others of this machine
	// hold. That is seldom too much.
	var local, total int64
	for line := range strings.Lines(string(read(g.Member, "net/protocols"))) {
		f := strings.Fields(line) // protocol, size, sockets, pages, …
		if strings.HasPrefix(f[0], "UNIX") {
			sockets, _ := strconv.ParseInt(f[2], 10, 64)
			local += sockets
		} else if f[0] == "TCP" || f[0] == "UDP" { // also of IPv6
			pages, _ := strconv.ParseInt(f[3], 10, 64)
			total += pages * int64(os.Getpagesize())
		}
	}
	if total+local*closedBuffer() <= maxBuffers {
		return ""
	}
	start := time.Now()
	total = 0
	for _, of := range [][2]byte{{unix.AF_UNIX}, {unix.AF_INET, unix.IPPROTO_TCP}, {unix.AF_INET6, unix.IPPROTO_TCP}, {unix.AF_INET, unix.IPPROTO_UDP}, {unix.AF_INET6, unix.IPPROTO_UDP}} {
		each, err := g.sockets(of[0], of[1])
		if err != nil {
			return "kept much in sockets of which the kernel does not tell: " + err.Error()
		}
		for _, held := range each {
			total += held
		}
		if of[0] == unix.AF_UNIX {
			local -= int64(len(each))
		}
	}
	g.next = time.Now().Add(share * time.Since(start))
	if total+local*closedBuffer() > maxBuffers {
		return "kept more than " + textfmt.Size(maxBuffers) + " in sockets"
	}
	return ""
}

// closedBuffer is what a closed local socket can have sent: as much as its buffer takes,
// which has the default size, and one message as large.
var closedBuffer = sync.OnceValue(func() int64 {
	fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return mib
	}
	defer unix.Close(fd)
	size, _ := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_SNDBUF) // cannot fail
	return 2 * int64(size)
})

// sockets asks the kernel what each socket of a family and protocol in the group's
// network holds, as `ss -m` does.
func (g *Group) sockets(family, protocol byte) (each []int64, err error) {
	// The answers have a header and attributes. One of these is wanted:
	// INET_DIAG_SKMEMINFO, or UNIX_DIAG_MEMINFO, which UDIAG_SHOW_MEMINFO asks for.
	order, header, attribute := binary.NativeEndian, 72, uint16(7)
	request := make([]byte, 72) // struct nlmsghdr, then inet_diag_req_v2 or unix_diag_req
	order.PutUint32(request, uint32(len(request)))
	order.PutUint16(request[4:], unix.SOCK_DIAG_BY_FAMILY)
	order.PutUint16(request[6:], unix.NLM_F_REQUEST|unix.NLM_F_DUMP)
	request[16], request[17], request[18] = family, protocol, 1<<(attribute-1)
	order.PutUint32(request[20:], math.MaxUint32) // in any state
	if family == unix.AF_UNIX {
		header, attribute = 16, 5
		order.PutUint32(request[28:], 0x20)
	}
	if _, err := unix.Write(g.Network, request); err != nil {
		return nil, err
	}
	for answer := make([]byte, 64<<10); ; {
		n, err := unix.Read(g.Network, answer)
		if err != nil {
			return nil, err
		}
		messages, err := syscall.ParseNetlinkMessage(answer[:n])
		if err != nil {
			return nil, err
		}
		for _, m := range messages {
			switch m.Header.Type {
			case unix.NLMSG_DONE:
				return each, nil
			case unix.SOCK_DIAG_BY_FAMILY:
			default:
				return nil, errors.New("it lacks CONFIG_INET_DIAG or CONFIG_UNIX_DIAG")
			}
			var held int64
			for a := m.Data[header:]; len(a) > 4; a = a[min(len(a), int(order.Uint16(a)+3)&^3):] {
				if at := func(i int) int64 { return int64(order.Uint32(a[4+4*i:])) }; order.Uint16(a[2:]) == attribute {
					held = at(unix.SK_MEMINFO_RMEM_ALLOC) + max(at(unix.SK_MEMINFO_WMEM_ALLOC), at(unix.SK_MEMINFO_WMEM_QUEUED)) + at(unix.SK_MEMINFO_OPTMEM) + at(unix.SK_MEMINFO_BACKLOG)
				}
			}
			each = append(each, held)
		}
	}
}
