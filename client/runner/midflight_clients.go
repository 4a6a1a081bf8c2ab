package runner

import (
	"slices"

	"paxbank/client/session"
	"paxbank/client/testset"
)

// clientOf returns the client that sends a request. Each has its own id and timestamps, and its own idea of who leads.
func (f *flight) clientOf(c testset.Command) *session.Session {
	if c.Step == nil || len(c.Step.To) == 0 {
		return f.session
	}
	name := c.Step.To[0]
	if f.clients[name] == nil {
		client, err := session.New(f.opt.Nodes)
		if err != nil {
			f.notExecuted(c, nil, err)
			return f.session
		}
		client.SetEpoch(f.epoch, f.hash)
		f.keepOutcomes(client) // it ends with the set
		f.clients[name] = client
	}
	return f.clients[name]
}

// keepOutcomes obliges the bank to remember all outcomes of a client until release, if the set sends old transfers
// again. A timestamp that stays open keeps done_below from passing theirs.
func (f *flight) keepOutcomes(client *session.Session) (release func()) {
	resendsOld := func(c testset.Command) bool { return c.Kind == testset.Resend && c.Step.To != nil }
	if !slices.ContainsFunc(f.res.Set.Commands, resendsOld) {
		return func() {}
	}
	return client.NewTransfer(0, 0, 0).Close
}
