package runner

import (
	"slices"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"paxbank/client/input/setting"
	"paxbank/client/nodes/progress"
	"paxbank/client/record"
)

// This file only connects the parts of a set to each other, and decides nothing. doc.go says what each part does.

// newSetRun returns the steps for running one set, with all components that they need. These write into the given
// record.
func (r *Runner) newSetRun(set *record.Set) *setRun {
	p := r.newParts(set)
	return &setRun{
		isFirstSet: !r.hasRunSet,

		record: p.record, display: p.display, stalls: p.stalls, loss: p.loss,
		limits: p.limits, traits: r.traits, nodes: r.nodes, proxy: r.proxy,
		exits: p.exits, liveList: p.liveList, tracer: p.tracer, failoverTimer: p.timer, stuckChecker: p.checker,
		finalChecker: p.finalChecker, resolver: p.resolver, idleWaiter: p.idleWaiter, obstacles: p.obstacles,
		starter: p.starter, ordinary: p.ordinary, midflight: p.midflight, auditor: p.auditor, collector: p.collector,
		lockChecker: p.lockChecker,
	}
}

// setParts lists the parts of one set while they are being connected. No part keeps this list.
type setParts struct {
	commits    *atomic.Int64
	limits     *waitLimits
	display    *progressDisplay
	loss       *setLoss
	stalls     *stallWatcher
	record     *recorder
	exits      *exitMonitor
	responsive *responsiveNodes
	probe      *probeReader
	liveList   *liveListSender
	prompter   *electionPrompter
	timer      *failoverTimer
	latency    *failoverLatency
	tracer     *tracer

	poller       *poller
	leaderWaiter *leaderWaiter
	catchUp      *catchUpWaiter
	checker      *stuckChecker
	unfinished   *unfinishedTransfers
	resolver     *resolver
	idleWaiter   *idleWaiter
	finalChecker *finalStuckChecker

	retryRules     *retryRules
	refusals       *refusalRule
	commandChecker *commandStuckChecker
	sender         *sender
	batches        *batchRunner
	obstacles      *obstacleFinder
	spares         *spareFinder
	lockChecker    *lockChecker

	restarter *restarter
	switcher  *nodeSwitcher
	faults    *faultRunner

	starter   *starter
	ordinary  *ordinaryRunner
	auditor   *auditor
	collector *collector
	midflight *midflightRunner
}

// newParts creates the components that run one set, such as the recorder, the waiters and the sender, and connects them
// to each other. Each of the calls below uses what the calls before it have created.
func (r *Runner) newParts(set *record.Set) *setParts {
	p := &setParts{}
	p.addRecordingAndLimits(r, set)
	p.addElectionsAndTiming(r, set)
	p.addWaits(r, set)
	p.addSending(r, set)
	p.addFaults(r)
	p.addSteps(r, set)
	p.addMidflight(r, set)
	return p
}

// addRecordingAndLimits creates the parts that write the record and the trace, notice crashes, count commits, choose
// the time limits of waits, and show the progress.
func (p *setParts) addRecordingAndLimits(r *Runner, set *record.Set) {
	o := &r.options
	p.commits = new(atomic.Int64)

	p.limits = &waitLimits{
		settings: progress.Settings{
			Deadline: o.Deadline, StuckAfter: o.StuckAfter, Shrinking: o.Hasty, KeepState: o.KeepState,
			Midflight: set.Set.Midflight(),
		},
	}
	p.display = &progressDisplay{setNumber: set.Set.Number, events: o.Events}
	p.loss = newSetLoss(o.laterSetKeepsBalances(&set.Set))

	sampler := &statusSampler{clock: r.clock, connections: o.Nodes, samples: map[string]*sample{}}
	p.stalls = &stallWatcher{
		clock: r.clock, session: r.session, limits: p.limits, loss: p.loss, display: p.display, sampler: sampler,
		facts: &stallFacts{
			topology: r.nodes.topology, ids: r.nodes.ids, clusterOf: r.nodes.clusterOf, sampler: sampler, links: r.proxy.links,
			lastFault: map[int]string{}, hasStacks: func() bool { return false },
		},
		situation: func() situation { return p.checker.situation() },
		waits:     map[*openWait]bool{},
	}
	if processes, isLocal := o.Processes.(localProcesses); isLocal {
		p.stalls.facts.printed = processes.Printed() // the record quotes what the nodes print from now on
		p.stalls.facts.hasStacks = processes.HasStacks
	}
	p.record = &recorder{set: set, clock: r.clock, nodes: r.nodes, display: p.display, stalls: p.stalls}
	p.exits = &exitMonitor{processes: o.Processes, listener: r.exits, nodes: r.nodes, record: p.record, loss: p.loss}
	p.tracer = &tracer{
		maxCommands: o.TraceLimit, schema: o.Schema,
		traits: r.traits, nodes: r.nodes, proxy: r.proxy, connections: o.Nodes, record: p.record,
	}
}

// addElectionsAndTiming creates the parts that send reads to trigger elections, that announce the live nodes, and that
// time failovers.
func (p *setParts) addElectionsAndTiming(r *Runner, set *record.Set) {
	p.probe = &probeReader{set: set, clock: r.clock, items: r.items, control: r.control, session: r.session}
	p.liveList = &liveListSender{nodes: r.nodes, control: r.control, session: r.session, record: p.record}
	p.prompter = &electionPrompter{
		traits: r.traits, nodes: r.nodes, items: r.items, control: r.control, session: r.session,
		record: p.record, limits: p.limits, probe: p.probe, liveList: p.liveList, stalls: p.stalls,
	}
	p.timer = &failoverTimer{
		clock: r.clock, traits: r.traits, nodes: r.nodes, items: r.items, control: r.control,
		set: set, prompter: p.prompter,
	}
	p.latency = &failoverLatency{
		maxOutstanding: r.options.Outstanding, intendedSendTime: r.clock.now(),
		clock: r.clock, nodes: r.nodes, items: r.items, control: r.control, timer: p.timer,
	}
}

// addWaits creates the parts that wait for the bank, and that confirm that it is stuck.
func (p *setParts) addWaits(r *Runner, set *record.Set) {
	p.responsive = &responsiveNodes{nodes: r.nodes, limits: p.limits}
	p.poller = &poller{clock: r.clock, limits: p.limits, nodes: r.nodes, stalls: p.stalls, loss: p.loss}
	p.leaderWaiter = &leaderWaiter{
		traits: r.traits, nodes: r.nodes, control: r.control, record: p.record, limits: p.limits,
		exits: p.exits, responsive: p.responsive, poller: p.poller, prompter: p.prompter,
	}
	p.catchUp = &catchUpWaiter{
		nodes: r.nodes, items: r.items, control: r.control, record: p.record, limits: p.limits,
		exits: p.exits, responsive: p.responsive, poller: p.poller, prompter: p.prompter,
	}

	p.checker = &stuckChecker{
		clock: r.clock, traits: r.traits, nodes: r.nodes, control: r.control, session: r.session,
		record: p.record, limits: p.limits, stalls: p.stalls, loss: p.loss, commits: p.commits,
	}
	p.unfinished = &unfinishedTransfers{
		isMidflight: p.limits.settings.Midflight, callsWhenLastIdle: len(set.Calls),
		callsOverlap: p.limits.settings.Midflight || r.options.Order == setting.Free,

		traits: r.traits, nodes: r.nodes, items: r.items, control: r.control, set: set, locks: r.locks,
	}
	p.resolver = &resolver{
		maxConcurrent: r.options.Outstanding,

		traits: r.traits, nodes: r.nodes, items: r.items, session: r.session,
		record: p.record, limits: p.limits, unknown: r.unknownCalls, loss: p.loss,
	}
	p.finalChecker = &finalStuckChecker{
		traits: r.traits, nodes: r.nodes, control: r.control, record: p.record, limits: p.limits,
		exits: p.exits, checker: p.checker, unknown: r.unknownCalls, resolver: p.resolver, stalls: p.stalls,
	}

	decisions := &decisionWaiter{
		traits: r.traits, nodes: r.nodes, session: r.session, record: p.record, limits: p.limits,
		checker: p.checker, unfinished: p.unfinished, unknown: r.unknownCalls, resolver: p.resolver,
		evidence: &decisionEvidence{
			nodes: r.nodes, control: r.control, items: r.items, set: set, unfinished: p.unfinished,
			replySizeLimits: r.replySizeLimits,
			logs:            &logReader{topology: r.nodes.topology, connections: r.options.Nodes, set: set},
		},
	}
	replicas := &replicaStuckChecker{
		traits: r.traits, nodes: r.nodes, items: r.items, control: r.control, set: set, limits: p.limits,
		checker: p.checker, probe: p.probe, unfinished: p.unfinished,
	}
	p.idleWaiter = &idleWaiter{
		roundTrip: 2 * r.options.Latency,

		traits: r.traits, nodes: r.nodes, control: r.control, record: p.record, limits: p.limits,
		exits: p.exits, responsive: p.responsive, poller: p.poller, prompter: p.prompter,
		unfinished: p.unfinished, decisions: decisions, checker: p.checker, replicas: replicas,
	}
}

// addSending creates the parts that send transfers, reads and moves.
func (p *setParts) addSending(r *Runner, set *record.Set) {
	o := &r.options

	p.retryRules = &retryRules{
		deadline: o.Deadline, freeOrder: o.Order == setting.Free,
		nodes: r.nodes, items: r.items, session: r.session, limits: p.limits,
	}

	// A mid-flight set has no batches: only its commands say what runs at the same time.
	isLimitedOrFree := o.LimitsLockAborts || o.Order == setting.Free
	allAbortsStand := isLimitedOrFree && !p.limits.settings.Midflight

	// Under the strict rules a transfer waits for a lock, but a coordinator may give up on a vote that is held up by one.
	otherAbortsStand := allAbortsStand || !o.Lenient
	p.refusals = &refusalRule{
		lockAbortsStand: map[record.CallKind]bool{
			record.CrossCall: allAbortsStand,
			record.IntraCall: otherAbortsStand, record.MoveCall: otherAbortsStand, record.ReadCall: otherAbortsStand,
		},

		traits: r.traits, nodes: r.nodes, items: r.items, control: r.control, limits: p.limits,
		retryRules: p.retryRules, unfinished: p.unfinished, locks: r.locks,
	}
	p.refusals.beginBatch(nil, r.clock.now())

	p.commandChecker = &commandStuckChecker{
		nodes: r.nodes, items: r.items, control: r.control, record: p.record, limits: p.limits,
		checker: p.checker, retryRules: p.retryRules, refusals: p.refusals, unfinished: p.unfinished,
		oneAtATime: semaphore.NewWeighted(1),
	}
	p.sender = &sender{
		events:   r.options.Events,
		deadline: o.Deadline, silenceLimit: r.silenceLimit,
		clock: r.clock, traits: r.traits, nodes: r.nodes, items: r.items, session: r.session, limits: p.limits,
		retryRules: p.retryRules, resolver: p.resolver, stuck: p.commandChecker,
		refusals: p.refusals, locks: r.locks, commits: p.commits, stalls: p.stalls, loss: p.loss,
	}
	p.batches = &batchRunner{
		order: o.Order, maxOutstanding: o.Outstanding,
		items: r.items, set: set, display: p.display, refusals: p.refusals, sender: p.sender,
		unknown: r.unknownCalls, timer: p.timer, latency: p.latency, catchUp: p.catchUp, loss: p.loss,
	}
	p.obstacles = &obstacleFinder{
		disabled: o.KeepGoing,

		nodes: r.nodes, control: r.control, record: p.record, display: p.display,
		exits: p.exits, responsive: p.responsive, probe: p.probe, sender: p.sender, loss: p.loss,
	}

	p.spares = &spareFinder{keptSets: o.KeptSets, items: r.items, set: set, loans: r.loans}
	p.lockChecker = &lockChecker{
		nodes: r.nodes, items: r.items, control: r.control, record: p.record, limits: p.limits, checker: p.checker,
		unfinished: p.unfinished, unknown: r.unknownCalls, sender: p.sender, idleWaiter: p.idleWaiter,
		session: r.session, spares: p.spares, loans: r.loans,
	}
}

// addFaults creates the parts that execute F, R, LF, P, H and PrintReshard.
func (p *setParts) addFaults(r *Runner) {
	p.restarter = &restarter{
		processes: r.options.Processes,

		nodes: r.nodes, proxy: r.proxy, control: r.control, record: p.record,
		prompter: p.prompter, tracer: p.tracer, lockHolds: r.lockHolds,
	}
	p.switcher = &nodeSwitcher{
		fault: r.options.Fault,

		nodes: r.nodes, proxy: r.proxy, control: r.control, record: p.record,
		prompter: p.prompter, timer: p.timer, tracer: p.tracer, restarter: p.restarter,
		disconnected: &disconnectChecker{nodes: r.nodes, control: r.control, record: p.record},
	}
	resharder := &resharder{
		nodes: r.nodes, items: r.items, control: r.control, record: p.record, display: p.display,
		responsive: p.responsive, sender: p.sender, unknown: r.unknownCalls, transferHistory: r.transferHistory,
	}
	p.faults = &faultRunner{
		traits: r.traits, nodes: r.nodes, proxy: r.proxy, control: r.control, session: r.session,
		record: p.record, limits: p.limits, exits: p.exits, responsive: p.responsive, liveList: p.liveList,
		prompter: p.prompter, timer: p.timer, latency: p.latency, leaderWaiter: p.leaderWaiter,
		idleWaiter: p.idleWaiter, catchUp: p.catchUp, resolver: p.resolver, switcher: p.switcher, resharder: resharder,
	}
}

// addSteps creates the parts for the four steps of RunSet: the start, the commands, the audit, and collecting the
// state.
func (p *setParts) addSteps(r *Runner, set *record.Set) {
	resetter := &resetter{
		nodes: r.nodes, items: r.items, proxy: r.proxy, control: r.control, record: p.record, display: p.display,
		restarter: p.restarter, unknown: r.unknownCalls, transferHistory: r.transferHistory, lockHolds: r.lockHolds,
		locks: r.locks, loans: r.loans, traits: r.traits,
	}
	p.starter = &starter{
		continuesPreviousSet: r.options.KeepState && r.hasRunSet,

		traits: r.traits, nodes: r.nodes, items: r.items, proxy: r.proxy, control: r.control, session: r.session,
		record: p.record, limits: p.limits, display: p.display, liveList: p.liveList, prompter: p.prompter, timer: p.timer,
		resetter: resetter, restarter: p.restarter, leaderWaiter: p.leaderWaiter, idleWaiter: p.idleWaiter,
		resolver: p.resolver, unknown: r.unknownCalls, keptBalances: r.keptBalances, lockHolds: r.lockHolds,
		locks: r.locks, exits: p.exits, stalls: p.stalls, loss: p.loss,
	}

	logs := &logReader{topology: r.nodes.topology, connections: r.options.Nodes, set: set, omitUpTo: r.omitLogsUpTo}
	reader := &nodeReader{nodes: r.nodes, connections: r.options.Nodes, logs: logs}
	tables := &tablePrinter{
		render: r.options.Render,

		nodes: r.nodes, items: r.items, record: p.record,
		idleWaiter: p.idleWaiter, reader: reader, replySizeLimits: r.replySizeLimits, loans: r.loans,
	}
	p.ordinary = &ordinaryRunner{
		session: r.session, record: p.record, display: p.display, idleWaiter: p.idleWaiter,
		lockChecker: p.lockChecker, batches: p.batches, faults: p.faults, tables: tables, obstacles: p.obstacles,
		loss: p.loss,
	}

	p.auditor = &auditor{
		traits: r.traits, items: r.items, record: p.record, limits: p.limits,
		responsive: p.responsive, sender: p.sender, idleWaiter: p.idleWaiter, loss: p.loss,
	}
	p.collector = &collector{
		nodes: r.nodes, items: r.items, control: r.control, record: p.record, idleWaiter: p.idleWaiter,
		reader: reader, lockHolds: r.lockHolds, keptBalances: r.keptBalances, loans: r.loans,
	}
}

// addMidflight creates the parts that run a set with commands such as Start, Hold and Kill, which inject faults while a
// transfer is under way.
func (p *setParts) addMidflight(r *Runner, set *record.Set) {
	deadline := r.options.Deadline
	skipsMissedSteps := slices.ContainsFunc(set.Set.Commands, isWaitWithOwnLimit)
	processFreezer, _ := r.options.Processes.(freezer)

	phase := &midflightPhase{}
	holds := &heldLinks{
		freezer: processFreezer, active: map[link]int{},
		nodes: r.nodes, proxy: r.proxy, record: p.record, responsive: p.responsive, phase: phase,
	}
	injector := &faultInjector{
		freezer: processFreezer,

		nodes: r.nodes, proxy: r.proxy, control: r.control, exits: p.exits, timer: p.timer,
		restarter: p.restarter, switcher: p.switcher, phase: phase, holds: holds,
	}

	quiet := &quietWaiter{nodes: r.nodes, control: r.control, responsive: p.responsive, probe: p.probe}
	roles := &roleSelector{
		nodes: r.nodes, control: r.control, record: p.record, limits: p.limits,
		responsive: p.responsive, leaderWaiter: p.leaderWaiter, quiet: quiet, phase: phase,
	}
	waiter := &midflightWaiter{
		deadline: deadline, skipsMissedSteps: skipsMissedSteps,
		clock: r.clock, traits: r.traits, nodes: r.nodes, proxy: r.proxy, control: r.control, session: r.session,
		exits: p.exits, responsive: p.responsive, prompter: p.prompter, phase: phase, holds: holds, quiet: quiet,
	}

	sender := &midflightSender{
		deadline: deadline, batchNumber: 1,
		traits: r.traits, nodes: r.nodes, items: r.items, session: r.session, record: p.record, limits: p.limits,
		retryRules: p.retryRules, refusals: p.refusals, stuck: p.commandChecker,
		catchUp: p.catchUp, unknown: r.unknownCalls,
		locks: r.locks, phase: phase, holds: holds, stalls: p.stalls,
		clients: newMidflightClients(r.session, r.control, p.record),
		window:  &trafficWindow{items: r.items, set: set},
	}
	resender := &resender{
		traits: r.traits, nodes: r.nodes, items: r.items, record: p.record, retryRules: p.retryRules,
		stuck: p.commandChecker, unknown: r.unknownCalls, phase: phase, holds: holds, sender: sender,
	}
	warmUp := &warmUp{
		deadline: deadline, spares: p.spares,
		nodes: r.nodes, items: r.items, record: p.record, limits: p.limits, retryRules: p.retryRules,
		resolver: p.resolver, idleWaiter: p.idleWaiter, sender: sender,
		unknown: r.unknownCalls, keptBalances: r.keptBalances,
	}

	p.midflight = &midflightRunner{
		skipsMissedSteps: skipsMissedSteps,

		traits: r.traits, nodes: r.nodes, proxy: r.proxy, record: p.record, limits: p.limits, display: p.display,
		exits: p.exits, liveList: p.liveList, timer: p.timer, latency: p.latency, checker: p.checker,
		obstacles: p.obstacles, resolver: p.resolver, leaderWaiter: p.leaderWaiter, idleWaiter: p.idleWaiter,
		batches: p.batches, ordinaryFaults: p.faults, phase: phase, holds: holds, roles: roles, injector: injector,
		waiter: waiter, sender: sender, resender: resender, warmUp: warmUp, loss: p.loss,
	}
}
