package operator

import (
	"sync"

	"paxbank/client/console/transcript"
	"paxbank/client/console/trust"
)

// sharedPorts has the ports that listened in the starts that have worked. An operator shares them with its copies for
// other sets, whose starts come at any time.
type sharedPorts struct {
	mu    sync.Mutex
	ports trust.Ports
}

func (s *sharedPorts) get() trust.Ports {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ports
}

func (s *sharedPorts) worked(listened transcript.Listening) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ports = s.ports.Worked(listened)
}
