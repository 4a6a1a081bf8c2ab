package sandbox

import "golang.org/x/sys/unix"

// DeniedCalls are the denied calls. newFilter of package sandbox gives the reasons.
var DeniedCalls = []DeniedCall{
	{"memfd_create", unix.SYS_MEMFD_CREATE, unix.ENOSYS},
	{"memfd_secret", unix.SYS_MEMFD_SECRET, unix.ENOSYS},
	{"shmget", unix.SYS_SHMGET, unix.ENOSYS},
	{"msgget", unix.SYS_MSGGET, unix.ENOSYS},
	{"semget", unix.SYS_SEMGET, unix.ENOSYS},
	{"mq_open", unix.SYS_MQ_OPEN, unix.ENOSYS},
	{"unshare", unix.SYS_UNSHARE, unix.ENOSYS},
	{"setns", unix.SYS_SETNS, unix.ENOSYS},
	{"clone3", unix.SYS_CLONE3, unix.ENOSYS},
	{"mount", unix.SYS_MOUNT, unix.ENOSYS},
	{"fsopen", unix.SYS_FSOPEN, unix.ENOSYS},
	{"open_tree", unix.SYS_OPEN_TREE, unix.ENOSYS},
	{"add_key", unix.SYS_ADD_KEY, unix.ENOSYS},
	{"request_key", unix.SYS_REQUEST_KEY, unix.ENOSYS},
	{"keyctl", unix.SYS_KEYCTL, unix.ENOSYS},
	{"landlock_create_ruleset", unix.SYS_LANDLOCK_CREATE_RULESET, unix.ENOSYS},
	{"bpf", unix.SYS_BPF, unix.ENOSYS},
	{"perf_event_open", unix.SYS_PERF_EVENT_OPEN, unix.ENOSYS},
	{"userfaultfd", unix.SYS_USERFAULTFD, unix.ENOSYS},
	{"io_uring_setup", unix.SYS_IO_URING_SETUP, unix.ENOSYS},
	// These put pages into pipes and sockets, where they outlive the process or file that accounts for them.
	{"splice", unix.SYS_SPLICE, unix.EINVAL},
	{"tee", unix.SYS_TEE, unix.EINVAL},
	{"vmsplice", unix.SYS_VMSPLICE, unix.EINVAL},
	{"sendfile", unix.SYS_SENDFILE, unix.EINVAL},
}
