//go:build !linux

package launch

// startBound starts a program that is killed when this one ends for any reason.
func (p *plain) startBound() error { return p.all.StartBound() }
