package runner

import (
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/nodes/session"
)

// midflightClients has the clients of a mid-flight set, which is a set that injects faults while transfers are under
// way. Most commands are sent by the main client. A command such as "Start(1, 2, 5) by B" is sent by a further client,
// which has its own client id, its own timestamps, and its own idea of who leads.
type midflightClients struct {
	// main sends every command that names no client.
	main    *session.Session
	control *nodeControl
	record  *recorder

	byName map[string]*session.Session
}

// newMidflightClients returns the clients at the start of a set, when there is only the main one.
func newMidflightClients(main *session.Session, control *nodeControl, record *recorder) *midflightClients {
	return &midflightClients{main: main, control: control, record: record, byName: map[string]*session.Session{}}
}

// clientFor returns the client that is to send a command: the one that the command names, or else the main client. It
// creates a named client at its first command. If that fails, it records a problem and returns the main client.
func (c *midflightClients) clientFor(command testset.Command) *session.Session {
	// Step has the arguments of a command such as Start. For a transfer, Step.To has the name after "by", if any.
	if command.Step == nil || len(command.Step.To) == 0 {
		return c.main
	}

	name := command.Step.To[0]
	if client, exists := c.byName[name]; exists {
		return client
	}

	client, err := session.New(c.control.connections)
	if err != nil {
		c.record.addNotExecuted(command, nil, err)
		return c.main
	}

	client.SetEpoch(c.control.epoch, c.control.fingerprint) // the nodes refuse requests from before the last reset
	c.keepOutcomes(client)                                  // never released, because this client ends with the set
	c.byName[name] = client
	return client
}

// keepOutcomesOfMainClient makes the bank remember all outcomes of the main client until release is called, if the set
// sends old transfers again.
func (c *midflightClients) keepOutcomesOfMainClient() (release func()) { return c.keepOutcomes(c.main) }

// keepOutcomes makes the bank remember all outcomes of a client until release is called, if the set sends old transfers
// again.
//
// Each request tells the bank that it may forget all outcomes below the client's oldest open timestamp. So this opens a
// timestamp, for a transfer that is never sent.
func (c *midflightClients) keepOutcomes(client *session.Session) (release func()) {
	resendsOldTransfers := func(command testset.Command) bool {
		// For a Resend, Step.To has the clusters in its parentheses. Resend(c1) repeats all earlier transfers of c1,
		// whereas a plain Resend repeats only the latest transfer, which is still open.
		return command.Kind == testset.Resend && command.Step.To != nil
	}
	if !slices.ContainsFunc(c.record.set.Set.Commands, resendsOldTransfers) {
		return func() {}
	}

	neverSent := client.NewTransfer(0, 0, 0)
	return neverSent.Close
}
