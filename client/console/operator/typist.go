package operator

import (
	"context"

	"paxbank/client/console/transcript"
)

// silenceInCommand is how long a program may be silent between two lines of a command before the second is typed
// anyway. A line that comes too early can be lost, and this wait is rare, so it is generous.
const silenceInCommand = 2 * reactionTime

// typist types the commands of a description. A command may lead through a menu, as ["2", "{from}", "{to}"] does, so
// each line waits until the program wants it.
type typist struct {
	options   *Options
	processes *processes
	router    *router
	waiter    *waiter
	readiness *readiness
}

// typeCommand returns the terminal that got the last line, or nil if none did. If places is nil, a line for @{node}
// goes to every node.
func (t *typist) typeCommand(ctx context.Context, lines transcript.Command, places transcript.Placeholders) (last *terminal, err error) {
	if places == nil {
		lines = t.router.forEachNode(lines)
	}
	for _, line := range lines {
		if last != nil {
			if err := t.waiter.awaitQuestion(ctx, last, silenceInCommand); err != nil {
				return nil, err
			}
		}
		if last, err = t.typeLine(ctx, last, line, places); err != nil {
			return nil, err
		}
	}
	return last, nil
}

// typeLine returns the terminal that got the line. That is nil for the two lines that kill and start a server.
func (t *typist) typeLine(ctx context.Context, previous *terminal, line string, places transcript.Placeholders) (*terminal, error) {
	server := t.processes.named(places["node"])
	isServer := server != nil && server.node != ""
	switch {
	case isServer && line == transcript.KillServer:
		return nil, t.killServer(ctx, server)
	case isServer && line == transcript.StartServer:
		return nil, t.restartServer(ctx, server)
	}

	at, text, err := t.router.route(previous, line, places)
	if err != nil {
		return nil, err
	}
	return at, at.enter(text)
}

func (t *typist) killServer(ctx context.Context, server *terminal) error {
	if server.ended() {
		return nil
	}
	if err := t.processes.host.Kill(server.pid); err != nil {
		return err
	}
	return t.waiter.untilEnded(ctx, server, server.name)
}

// restartServer starts a server that has ended again, with the files that it has left.
func (t *typist) restartServer(ctx context.Context, server *terminal) error {
	if !server.ended() {
		return nil
	}

	server.take() // what it printed before does not show that it is ready
	described := t.options.Console.Servers
	if err := t.processes.spawn(server, described); err != nil {
		return err
	}
	return t.readiness.await(ctx, described, server)
}
