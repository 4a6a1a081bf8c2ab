package sandbox

import (
	"net"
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

func TestInternetOnlyOnRequest(t *testing.T) {
	contained(t)
	registry, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer registry.Close()
	s := newScene(t, Auto)
	s.policy.Visible = []string{program(t)}
	for _, internet := range []bool{true, false} {
		_, text := s.run(t, func(s *Step) { s.Internet, s.OwnNetwork = internet, !internet }, program(t), "play", "download", registry.Addr().String())
		if (text == "<nil>\n") != internet {
			t.Errorf("Internet %t: %s", internet, text)
		}
	}
}
