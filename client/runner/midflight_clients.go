package runner

import (
	"slices"

	"paxbank/client/session"
	"paxbank/client/testset"
)

// midflightClients has the clients of a mid-flight set. A command such as "Start(1, 2, 5) by B" is sent by a further
// client, which has its own client id, its own timestamps, and its own idea of who leads.
type midflightClients struct {
	// main sends every command that names no client.
	main    *session.Session
	control *nodeControl // configures, connects and queries the nodes
	record  *recorder    // the record of the set

	byName map[string]*session.Session
}

// newMidflightClients returns the clients at the start of a set, when there is only the main one.
func newMidflightClients(main *session.Session, control *nodeControl, record *recorder) *midflightClients {
	return &midflightClients{main: main, control: control, record: record, byName: map[string]*session.Session{}}
}

// clientFor returns the client that is to send a command: the one that the command names, or else the main client. It
// creates a named client at its first command. If that fails, it records a problem and returns the main client.
func (c *midflightClients) clientFor(command testset.Command) *session.Session {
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

	client.SetEpoch(c.control.epoch, c.control.fingerprint)
	c.keepOutcomes(client) // never released, because this client ends with the set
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
		return command.Kind == testset.Resend && command.Step.To != nil
	}
	if !slices.ContainsFunc(c.record.set.Set.Commands, resendsOldTransfers) {
		return func() {}
	}

	neverSent := client.NewTransfer(0, 0, 0)
	return neverSent.Close
}
