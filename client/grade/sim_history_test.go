package grade

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// step is one thing that happens in a term. Any part of a history is a history too, so that it can be shortened.
type step struct {
	text string
	do   func(*world)
}

// trouble is what goes wrong during a command, through no fault of a student.
type trouble string

const (
	registryDown    trouble = "downloads fail"
	tempFull        trouble = "the disk for temporary files is full"
	tempFills       trouble = "someone else fills the disk for temporary files"
	noBuildSandbox  trouble = "the sandbox of the build fails"
	noPipSandbox    trouble = "the sandbox of a package manager fails"
	noNodeSandbox   trouble = "the sandbox of the nodes fails"
	noSecondSandbox trouble = "the sandbox of a restarted node fails"
	workerEndedOnce trouble = "one worker is ended from outside"
	workersEnded    trouble = "workers are ended from outside"
	machineBusy     trouble = "other programs use the processors"
)

// stop is how a command comes to an early end.
type stop string

const (
	killed      stop = "killed"
	ctrlC       stop = "Ctrl-C"
	resultsFull stop = "the disk of the results is full"
	oneBadWrite stop = "one write fails"
)

// command is one call of paxbank grade. Its fields are exported for the process of a real history.
type command struct {
	Names        []string
	Again, Merge bool
	ForgetsEnv   bool
	Shard        int // of 2, or 0
	Budget       time.Duration
	// Trouble begins after so many builds and runs.
	Trouble      trouble
	TroubleAfter int
	Stop         stop
	StopAt       int // the number of a write
}

func (c command) disturbed() bool { return c.Trouble != "" || c.Stop != "" || c.Budget > 0 }

func (c command) step() step {
	words := append([]string{"paxbank grade"}, c.Names...)
	add := func(given bool, format string, args ...any) {
		if given {
			words = append(words, fmt.Sprintf(format, args...))
		}
	}
	add(c.Merge, "merge")
	add(c.Again, "--again")
	add(c.ForgetsEnv, " # without --env")
	add(c.Shard > 0, "--shard %d/2", c.Shard)
	add(c.Budget > 0, "--budget %s", c.Budget)
	add(c.Trouble != "", " # after %d builds and runs, %s", c.TroubleAfter, c.Trouble)
	add(c.Stop != "", " # at write %d: %s", c.StopAt, c.Stop)
	return step{strings.Join(words, " "), func(w *world) { w.perform(c) }}
}

// historian draws the steps of one history.
type historian struct {
	*rand.Rand
	students     []string
	flaws        []flaw
	downloads    []download
	descriptions []description
	troubles     []trouble
	stops        []stop
	shards       bool
	versions     int
}

func oneOf[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

// someOf switches kinds off for a history, so that those that are left meet more often.
func someOf[T any](r *rand.Rand, list ...T) []T {
	return []T{oneOf(r, list...), oneOf(r, list...), oneOf(r, list...)}[:1+r.IntN(3)]
}

func newHistorian(seed uint64) *historian {
	r := rand.New(rand.NewPCG(seed, 0))
	return &historian{
		Rand: r, students: simStudents[:oneOf(r, 1, 1, 2, 2, 3)], shards: r.IntN(4) == 0,
		flaws: []flaw{
			flawless, flawless, flawless, flawless, flawless, failsSet2, failsSet2, flaky, flaky,
			hangsInSet2, fillsDisk, crashes, doesNotBuild, badSyntax, tooLarge, noCompiler, deniedCall,
			overLimit, needsNoMajority, needsNoMajority, executesNothing, electsNobody, hidesReads,
		},
		downloads:    []download{noDownload, unused, forBuild, forStart, forSet2, forSet2, refusedURL, absentPackage},
		descriptions: []description{undescribed, described, withView, withView, withoutView, withoutRead, notYAML, openQuote, wrongServers},
		stops:        someOf(r, killed, killed, killed, ctrlC, ctrlC, resultsFull, oneBadWrite),
		troubles: someOf(r, registryDown, registryDown, registryDown, registryDown, tempFull, tempFills, noBuildSandbox,
			noPipSandbox, noNodeSandbox, noSecondSandbox, workerEndedOnce, workersEnded, machineBusy),
	}
}

var undoStep = step{"undo the last edit", (*world).undo}

func (h *historian) history() (steps []step) {
	for range h.IntN(3) {
		steps = append(steps, h.edit())
	}
	for i, who := range h.students {
		if late := i > 0 && h.IntN(3) == 0; !late {
			steps = append(steps, h.handIn(who))
		}
	}
	steps = append(steps, h.disturb(command{Names: h.students}).step())
	for range 2 + h.IntN(4) {
		switch h.IntN(6) {
		case 0:
			steps = append(steps, h.handIn(oneOf(h.Rand, h.students...)))
		case 1, 2:
			steps = append(steps, h.edit())
		case 3:
			steps = append(steps, h.edit(), h.disturb(h.command()).step(), undoStep)
		}
		c := h.command()
		if h.IntN(6) == 0 {
			steps = append(steps, command{Names: c.Names, Shard: c.Shard, ForgetsEnv: true}.step())
		}
		steps = append(steps, h.disturb(c).step())
		if c.Shard > 0 && h.IntN(2) == 0 {
			steps = append(steps, h.disturb(command{Merge: true}).step())
		}
	}
	return steps
}

func (h *historian) handIn(who string) step {
	h.versions++
	work := handIn{who, h.versions, oneOf(h.Rand, h.flaws...), oneOf(h.Rand, h.downloads...)}
	text := fmt.Sprintf("%s hands in a bank that %s, and downloads %s", who, work.flaw, work.download)
	d, showsOnConsole := map[flaw]description{needsNoMajority: described, executesNothing: described, electsNobody: withView}[work.flaw]
	if !showsOnConsole {
		return step{text, func(w *world) { w.receive(work) }}
	}
	return step{text + "; staff describe its console", func(w *world) {
		w.receive(work)
		w.edit(func(s *simSuite) { s.descriptions[who] = d })
	}}
}

func (h *historian) command() command {
	c := command{Names: h.students, Again: h.IntN(4) == 0}
	switch n := h.IntN(8); {
	case n < 2:
		c.Names = nil
	case n < 3:
		c.Names = []string{oneOf(h.Rand, h.students...)}
	case n < 6 && h.shards:
		c.Shard = 1
		if !(Shard{1, 2}).Has(oneOf(h.Rand, h.students...)) {
			c.Shard = 2
		}
	case n < 7 && h.shards:
		c = command{Merge: true}
	}
	return c
}

func (h *historian) disturb(c command) command {
	if c.Names != nil && h.IntN(5) < 2 {
		c.Trouble, c.TroubleAfter = oneOf(h.Rand, h.troubles...), oneOf(h.Rand, 0, 0, 0, h.IntN(5))
	}
	switch n := h.IntN(10); {
	case n < 4:
		c.Stop, c.StopAt = oneOf(h.Rand, h.stops...), 1+h.IntN(20+30*len(c.Names))
	case n < 5 && c.Names != nil:
		c.Budget = time.Duration(1+2*h.IntN(6)) * stageTime / 2
	}
	return c
}

func (h *historian) edit() step {
	n, who, file := h.IntN(3), oneOf(h.Rand, h.students...), oneOf(h.Rand, "a", "b", "c")
	name, d := oneOf(h.Rand, "One", "Two", "Three", "Four"), oneOf(h.Rand, h.descriptions...)
	isFree := func(s *simSuite) bool {
		return !slices.ContainsFunc(s.sections, func(sec simSection) bool { return sec.name == name })
	}
	passes := oneOf(h.Rand, "any", "majority", "majority")
	which := oneOf(h.Rand, "first", "last")
	at := func(s *simSuite) int { return map[string]int{"last": len(s.sections) - 1}[which] }
	ofSuite := func(text string, change func(*simSuite)) step {
		return step{"edit: " + text, func(w *world) { w.edit(change) }}
	}
	ofSection := func(text string, change func(*simSection)) step {
		return ofSuite(text+" of the "+which+" section", func(s *simSuite) { change(&s.sections[at(s)]) })
	}
	rename := ofSuite("rename the "+which+" section to "+name, func(s *simSuite) {
		if isFree(s) {
			s.sections[at(s)].name = name
		}
	})
	expected := ofSuite("spoil or correct the expected file of the "+which+" section", func(s *simSuite) {
		s.wrongExpected[s.sections[at(s)].file] = !s.wrongExpected[s.sections[at(s)].file]
	})
	describe := ofSuite(fmt.Sprintf("the description of %s: %q", who, d), func(s *simSuite) { s.descriptions[who] = d })
	return oneOf(h.Rand, rename, rename, expected, expected, describe, describe,
		ofSection("raise the points", func(sec *simSection) { sec.points += 8 }),
		ofSection("raise the deadline", func(sec *simSection) { sec.deadline++ }),
		ofSection(fmt.Sprintf("make %d the repeats", n+1), func(sec *simSection) { sec.repeats = n + 1 }),
		ofSuite("passes: "+passes, func(s *simSuite) {
			for i := range s.sections {
				s.sections[i].passes = passes
			}
		}),
		ofSuite("change the build command", func(s *simSuite) { s.build++ }),
		ofSection("switch the visibility", func(sec *simSection) { sec.invisible = !sec.invisible }),
		ofSection("hide or show the commands", func(sec *simSection) { sec.commandsHidden = !sec.commandsHidden }),
		ofSection("make "+file+".csv the public test set", func(sec *simSection) {
			sec.file, sec.invisible, sec.commandsHidden = file, false, false
		}),
		ofSuite("comment out the "+which+" section", func(s *simSuite) {
			if len(s.sections) > 1 {
				s.sections = slices.Delete(s.sections, at(s), at(s)+1)
			}
		}),
		ofSuite("add the section "+name+" with "+file+".csv", func(s *simSuite) {
			if isFree(s) {
				s.sections = slices.Insert(s.sections, at(s), simSection{name: name, file: file, points: 2, repeats: 1, deadline: 20})
			}
		}),
		ofSuite("reverse the sections", func(s *simSuite) { slices.Reverse(s.sections) }),
		ofSuite("swap the names of the first and the last section", func(s *simSuite) {
			first, last := &s.sections[0], &s.sections[len(s.sections)-1]
			first.name, last.name = last.name, first.name
		}),
		ofSuite("switch `unjudged_reads: pass`", func(s *simSuite) { s.passesReads = !s.passesReads }),
		ofSuite("switch `unjudged_leader_stops: pass`", func(s *simSuite) { s.passesStops = !s.passesStops }),
		ofSuite("change env", func(s *simSuite) { s.env++ }),
		ofSuite("switch `manifest: required`", func(s *simSuite) { s.needsManifest = !s.needsManifest }),
		ofSuite("give 0 to the group without a compiler", func(s *simSuite) { s.zeroGroup = true }),
		ofSuite(fmt.Sprintf("set the score of %s to %d", who, n), func(s *simSuite) { s.setScores[who] = n }),
		ofSuite("give points for speed in the "+which+" section, and describe the console of "+who, func(s *simSuite) {
			s.sections[at(s)].file, s.descriptions[who] = timedFile, described
		}),
		ofSuite("switch the maximum on the site", func(s *simSuite) { s.otherMaximum = !s.otherMaximum }),
		ofSuite("a teacher enters a grade for "+who, func(s *simSuite) { s.byTeacher = who }),
		ofSuite("add a point for "+who, func(s *simSuite) { s.added[who]++ }),
	)
}
