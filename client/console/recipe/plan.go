package recipe

import (
	"slices"
	"strings"
)

// Later guesses hardly ever work, and each costs a start.
const (
	maxClients = 2
	maxOptions = 6
)

// plan is one choice of programs for the parts of a recipe. The parts are in the order in which they start.
type plan struct {
	toolchain
	parts []*part
}

type role int

const (
	furtherRole role = iota
	serverRole
	clientRole
)

type part struct {
	role role
	// options are those that have not failed.
	options []option
	// failure is the most telling one of the others.
	failure *attempt
}

type option struct{ build, dir, command, testSet string }

// allToolchains returns the most likely first.
func (p *Project) allToolchains() []toolchain {
	all := p.toolchains()
	likeliest := append(slices.Clone(all), toolchain{root: "."})[0]
	return append(all, p.asWritten(inDir(likeliest.root, likeliest.build))...)
}

// plans returns those of a toolchain, the most likely first.
func (p *Project) plans(t toolchain) (all []plan) {
	instructions := p.instructions()
	for _, one := range t.programs {
		one.document(instructions)
	}
	clients := filter(t.programs, func(one *program) bool {
		return (one.clientScore() > 0 || len(t.programs) == 1) && !isPerNode(one.name)
	})
	clients = bestFirst(clients, (*program).clientScore)
	for _, client := range first(maxClients, clients) {
		// A second choice may wait for input as well, and hide why the console does not start.
		if client.clientScore()+2 >= clients[0].clientScore() {
			all = append(all, p.plansFor(t, client)...)
		}
	}
	return all
}

// plansFor returns a client with its servers, and then alone, since it may start them itself. If its code starts
// programs, and the instructions start no server, it comes alone first: a try with twice the servers may take minutes.
func (p *Project) plansFor(t toolchain, client *program) []plan {
	clientPart := func() *part {
		return &part{role: clientRole, options: p.options(t, client, p.clientArguments(client), true)}
	}
	alone := plan{t, []*part{clientPart()}}

	servers := filter(t.programs, func(one *program) bool { return one != client && one.isServer() && !one.isChore() })
	servers = bestFirst(servers, func(one *program) int {
		return points(2, isPerNode(one.name)) + points(1, one.documented) - points(2, opensWindows.MatchString(one.entry))
	})
	serverPart := &part{role: serverRole}
	for _, one := range append(servers, client) {
		if one != client || !client.isServer() {
			serverPart.options = append(serverPart.options, p.options(t, one, p.serverArguments(one), false)...)
		}
	}
	serverPart.options = first(maxOptions, serverPart.options)

	together := plan{t, p.furtherParts(t, client)}
	if len(serverPart.options) > 0 {
		together.parts = append(together.parts, serverPart)
	}
	together.parts = append(together.parts, clientPart())

	isDocumented := func(one *program) bool { return one.documented }
	if startsPrograms.MatchString(client.source) && !slices.ContainsFunc(servers, isDocumented) {
		return []plan{alone, together}
	}
	return []plan{together, alone}
}

// furtherParts returns the other programs that open a port. If the instructions start the client, they must start
// these too.
func (p *Project) furtherParts(t toolchain, client *program) (all []*part) {
	for _, one := range t.programs {
		isService := one.isRelay() || listens.MatchString(one.entry) && !readsInput.MatchString(one.entry)
		hasOtherRole := one == client || one.isServer() || one.isChore()
		if !isService || hasOtherRole || client.documented && !one.documented {
			continue
		}
		arguments := append(slices.DeleteFunc(p.documentedArguments(one, false), isPerNode), "")
		all = append(all, &part{options: p.options(t, one, arguments, false)})
	}
	return all
}

// options combines arguments with working directories. A second choice of either comes before a third.
func (p *Project) options(t toolchain, one *program, arguments []string, isClient bool) (all []option) {
	arguments, dirs := distinct(arguments), p.workingDirs(t.root, one)
	settings := strings.Join(p.variablesOf(one), " ")
	for rank := range len(arguments) + len(dirs) {
		for d, dir := range dirs {
			if d > rank || rank-d >= len(arguments) {
				continue
			}
			command := strings.TrimSpace(settings + " " + one.command(dir) + " " + arguments[rank-d])
			o := option{build: one.build, dir: dir, command: inDir(dir, command)}
			if isClient && !takesTestSet(command) {
				o.testSet = p.fixedTestSet(dir, one)
			}
			all = append(all, o)
		}
	}
	return first(maxOptions, all)
}
