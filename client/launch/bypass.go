package launch

// Bypass returns why messages between the nodes may not have passed paxbank's proxy, or "". unused are the nodes that
// have never connected to the proxy, and talked says that some nodes must have talked to each other.
func (f *Processes) Bypass(unused []string, talked bool) string {
	if talked && len(unused) == len(f.cfg.Topology.Nodes()) {
		return "no node has connected to another one at the address that Configure gave it"
	}
	if why := f.Elsewhere(); why != unknownSockets {
		return why
	}
	return ""
}
