package sandbox

import (
	"slices"
	"testing"

	"paxbank/client/support/procgroup"
)

func TestWhatRuntimesNeed(t *testing.T) {
	contained(t)
	s := newScene(t, Auto)
	s.policy.Visible = []string{program(t)}
	// Without namespaces, the host name is that of the container.
	if _, text := s.run(t, nil, program(t), "play", "runtime"); text != "<nil> true\n" && (s.policy.HasOwnFiles() || text != "<nil> false\n") {
		t.Errorf("a SOCK_SEQPACKET pair, and whether the host name is in /etc/hosts: %s", text)
	}
}

// Bubblewrap 0.4, as in Ubuntu 20.04 and RHEL 8, rejects the options of later versions.
func TestOldBubblewrap(t *testing.T) {
	p := &Process{containment: containment{group: &procgroup.Group{}}}
	for _, arg := range p.bubblewrap(&Step{Policy: &Policy{}}) {
		if slices.Contains([]string{"--perms", "--chmod", "--clearenv", "--size", "--disable-userns", "--argv0", "--overlay"}, arg) {
			t.Errorf("%s needs bubblewrap 0.5 or later", arg)
		}
	}
}
