package supervisor

// Endpoints are the places at which programs can be reached. There are none where the system does not tell.
type Endpoints struct {
	// Ports is the number of ports and Unix sockets on which they wait for connections or datagrams.
	Ports int
	// Listeners is the number of processes that have such a port.
	Listeners int
	// Connected is the number of processes that have no such port, but a connection.
	Connected int
}

// AllPrograms stands for a process id in Endpoints.
const AllPrograms = 0

// Endpoints returns those of a program and the processes that it has started.
func (s *Supervisor) Endpoints(pid int) Endpoints {
	r, _ := s.call(request{Call: "endpoints", Number: int64(pid)}, nil) // none if the sandbox has ended
	return r.Endpoints
}
