package sandbox

import (
	"bytes"
	"encoding/binary"
	"os"
	"runtime"
	"unsafe"

	"golang.org/x/net/bpf"
	"golang.org/x/sys/unix"
)

// architecture of system calls, as the kernel names it in a filter. All of these are
// little-endian.
var architecture = map[string]uint32{
	"amd64": unix.AUDIT_ARCH_X86_64, "arm64": unix.AUDIT_ARCH_AARCH64, "riscv64": unix.AUDIT_ARCH_RISCV64,
}

// x32 marks the calls of a second interface that amd64 has.
const x32 = 0x40000000

// newNamespace are the flags of clone(2) that make namespaces.
const newNamespace = unix.CLONE_NEWUSER | unix.CLONE_NEWNS | unix.CLONE_NEWPID | unix.CLONE_NEWNET | unix.CLONE_NEWIPC | unix.CLONE_NEWUTS | unix.CLONE_NEWCGROUP

// filter is a program by which the kernel decides about system calls.
type filter []bpf.Instruction

// test compares an argument of a call, as far as the mask says.
type test struct {
	argument uint32
	mask     uint32
	is       bpf.JumpTest
	value    uint32
}

// deny makes a call fail for which all tests are true.
func (f *filter) deny(errno unix.Errno, call uint32, tests ...test) {
	rest := uint8(3*len(tests) + 1) // instructions to skip
	*f = append(*f, bpf.LoadAbsolute{Off: 0, Size: 4}, bpf.JumpIf{Cond: bpf.JumpNotEqual, Val: call, SkipTrue: rest})
	for _, t := range tests {
		rest -= 3
		*f = append(*f, bpf.LoadAbsolute{Off: 16 + 8*t.argument, Size: 4}, bpf.ALUOpConstant{Op: bpf.ALUOpAnd, Val: t.mask}, bpf.JumpIf{Cond: t.is, Val: t.value, SkipFalse: rest})
	}
	*f = append(*f, bpf.RetConstant{Val: unix.SECCOMP_RET_ERRNO | uint32(errno)})
}

// newFilter denies system calls by which a program would have memory that no process or
// file accounts for, leave something behind, make namespaces, or reach parts of the
// kernel that nodes and compilers do not need. Programs take the errors for those of an
// older kernel and do without. sharedNetwork: there are other programs in its network.
func newFilter(sharedNetwork bool) ([]bpf.RawInstruction, error) {
	const all, is, not = ^uint32(0), bpf.JumpEqual, bpf.JumpNotEqual
	deny := bpf.RetConstant{Val: unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)}
	f := filter{
		bpf.LoadAbsolute{Off: 4, Size: 4}, bpf.JumpIf{Cond: is, Val: architecture[runtime.GOARCH], SkipTrue: 1}, deny,
		bpf.LoadAbsolute{Off: 0, Size: 4}, bpf.JumpIf{Cond: bpf.JumpLessThan, Val: x32, SkipTrue: 1}, deny,
	}
	for _, call := range DeniedCalls {
		f.deny(call.Errno, call.Number)
	}
	f.deny(unix.ENOSYS, unix.SYS_CLONE, test{0, newNamespace, not, 0})
	// The kernel does not tell which process holds these locks, so they could not be counted.
	for _, command := range []uint32{unix.F_OFD_SETLK, unix.F_OFD_SETLKW} {
		f.deny(unix.EINVAL, unix.SYS_FCNTL, test{1, all, is, command})
	}
	// No error, and no effect: bwrap's first process stays bound to the test driver also
	// when the program takes it over, and what a closed socket holds has a bound.
	f.deny(0, unix.SYS_PRCTL, test{0, all, is, unix.PR_SET_PDEATHSIG})
	f.deny(0, unix.SYS_SETSOCKOPT, test{1, all, is, unix.SOL_SOCKET}, test{2, all, is, unix.SO_SNDBUF})
	// Sockets of other families and protocols are not counted, nor restricted by Landlock.
	internet := test{0, all, not, unix.AF_NETLINK}
	f.deny(unix.EAFNOSUPPORT, unix.SYS_SOCKET, internet, test{0, all, not, unix.AF_UNIX}, test{0, all, not, unix.AF_INET}, test{0, all, not, unix.AF_INET6})
	f.deny(unix.EPROTONOSUPPORT, unix.SYS_SOCKET, internet, test{2, all, not, 0}, test{2, all, not, unix.IPPROTO_TCP}, test{2, all, not, unix.IPPROTO_UDP})
	if sharedNetwork { // TCP only, since Landlock restricts nothing else
		f.deny(unix.EAFNOSUPPORT, unix.SYS_SOCKET, test{0, all, is, unix.AF_UNIX})
		f.deny(unix.EPROTONOSUPPORT, unix.SYS_SOCKET, internet, test{1, 0xf, not, unix.SOCK_STREAM})
		// A pair of datagram sockets could send to others. Rust starts programs with a SOCK_SEQPACKET pair.
		f.deny(unix.EPROTONOSUPPORT, unix.SYS_SOCKETPAIR, test{1, 0xf, not, unix.SOCK_STREAM}, test{1, 0xf, not, unix.SOCK_SEQPACKET})
		for call, flags := range map[uint32]uint32{unix.SYS_SENDTO: 3, unix.SYS_SENDMSG: 2, unix.SYS_SENDMMSG: 3} {
			f.deny(unix.EOPNOTSUPP, call, test{flags, unix.MSG_FASTOPEN, not, 0}) // connects
		}
	}
	return bpf.Assemble(append(f, bpf.RetConstant{Val: unix.SECCOMP_RET_ALLOW}))
}

// filterCalls restricts this thread and what it becomes.
func filterCalls() error {
	raw, err := newFilter(true)
	if err != nil {
		return err
	}
	// RawInstruction has the layout of struct sock_filter.
	program := unix.SockFprog{Len: uint16(len(raw)), Filter: (*unix.SockFilter)(unsafe.Pointer(&raw[0]))}
	return unix.Prctl(unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&program)), 0, 0)
}

// filterFile has the filter for bwrap, which restricts also its own first process.
func filterFile() (*os.File, error) {
	raw, err := newFilter(false)
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	for _, in := range raw {
		_ = binary.Write(&text, binary.NativeEndian, in)
	}
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer w.Close()
	_, err = w.Write(text.Bytes()) // less than a pipe takes
	return r, err
}
