package crashlog

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/support/lists"
)

// Stack is where one or more threads of a program stand. Goroutines and the tasks of asyncio count as threads.
type Stack struct {
	// Count is the number of threads.
	Count int
	// State says what they do, such as "waiting for a lock". It is "" if the runtime does not tell.
	State string
	// Frames are the calls in the program's own files, innermost first: "node.go:88 node.Status". There is at least one.
	Frames []string
}

// The states that several runtimes have. Others are in the runtime's words, such as "chan send".
const (
	deadlocked     = "deadlocked"
	running        = "running"
	waitingForLock = "waiting for a lock"
	waiting        = "waiting"
	sleeping       = "sleeping"
)

// Dump is what a program has printed on the request for its stacks.
type Dump struct {
	// Stacks leaves out those without a frame of the program's own, and those that only keep the program alive. The one
	// that most likely explains a hang is first.
	Stacks []Stack
	Lack   Lack
}

// Lack names what a dump is known not to show. It is "" if nothing is.
type Lack string

// The lacks.
const (
	LacksAll      Lack = "all" // the program has printed no stack
	LacksPart     Lack = "part"
	LacksOldest   Lack = "oldest_threads"
	LacksVirtual  Lack = "virtual_threads"
	LacksTasks    Lack = "tasks"
	LacksPromises Lack = "promises"
)

// thread is one stack of a dump.
type thread struct {
	name, state string
	// frames has the innermost first.
	frames []frame
	// holds are the monitors that a thread of Java has, and wants is the one that it waits for, or "".
	holds []string
	wants string
	// isOfJcmd tells the second list of Java's threads from the first.
	isOfJcmd bool
}

// ReadDump reads the stacks that Go, Java, Python or Node.js have printed on request.
func ReadDump(text string) Dump {
	lines := strings.Split(strings.ReplaceAll(text, "\r", ""), "\n")
	threads := threadsIn(lines)
	return Dump{Stacks: mostTellingFirst(threads), Lack: lackOf(text, lines, threads)}
}

func lackOf(text string, lines []string, threads []thread) Lack {
	hasLine := func(pattern *regexp.Regexp) bool { return slices.ContainsFunc(lines, pattern.MatchString) }
	switch {
	case len(threads) == 0:
		return LacksAll
	case strings.Contains(text, "\"VirtualThread-unblocker\"") && !threads[0].isOfJcmd: // it starts with the first of them
		return LacksVirtual
	case strings.Contains(text, nodeHeading):
		return LacksPromises
	case slices.Contains(lines, "...") && hasLine(pythonHeading):
		return LacksOldest
	case strings.Contains(text, "asyncio/base_events.py") && !hasLine(taskHeading):
		return LacksTasks
	}
	return ""
}

// entryPoint matches the function with which a program begins, and the closures in it.
var entryPoint = regexp.MustCompile(`^(?:<module>|main(?:\.func\d+)?|\w+\.main)$`)

// isIdle reports whether a thread is outside the program's own code, or waits in its main function for the end.
func (t thread) isIdle() bool {
	isAtWork := t.state == running || t.state == waitingForLock || t.state == deadlocked
	return !slices.ContainsFunc(t.frames, func(f frame) bool {
		return f.isOwn && (isAtWork || !entryPoint.MatchString(f.function))
	})
}

var (
	goroutineHeading = regexp.MustCompile(`^goroutine \d+ .*?\[([^\],]+)`)
	javaHeading      = regexp.MustCompile(`^"(.*)" #\d+ `)
	javaState        = regexp.MustCompile(`^\s+java\.lang\.Thread\.State: (\w+(?: \(sleeping\))?)`)
	// javaDeadlocked matches the name of a thread below "Found one Java-level deadlock". Its stack is repeated there.
	javaDeadlocked = regexp.MustCompile(`^"(.*)":$`)
	pythonHeading  = regexp.MustCompile(`(?:[Tt]hread 0x.*|Stack) \(most recent call first\):$`)
	// taskHeading matches what a Python program may print for each task of asyncio, in the form of faulthandler.
	taskHeading = regexp.MustCompile(`^Task \(most recent call first\):$`)
	// jcmdHeading matches a thread of jcmd's Thread.dump_to_file: `#31 "" virtual WAITING 2027-01-09T10:00:00Z`.
	jcmdHeading = regexp.MustCompile(`^#\d+ "(.*)" (?:virtual )?([A-Z_]+)`)
	// javaMonitor matches what a thread does with a monitor, in both forms of Java.
	javaMonitor = regexp.MustCompile(`^\s+- (locked|waiting to lock|waiting on|waiting to re-lock in wait\(\)) <([^>]+)>`)
)

const nodeHeading = "KEYBOARD_INTERRUPT: Script execution was interrupted"

// threadsIn returns the threads of a dump.
func threadsIn(lines []string) (threads []thread) {
	inDeadlock := map[string]bool{}
	for i, line := range lines {
		if len(line) > maxLine {
			continue
		}
		if name := group(javaDeadlocked, line); name != "" {
			inDeadlock[name] = true
		}
		if t, ok := threadAt(line, lines[i+1:min(len(lines), i+maxStackLines)]); ok {
			threads = append(threads, t)
		}
	}

	for i, t := range threads {
		if inDeadlock[t.name] {
			threads[i].state = deadlocked
		}
	}
	if ofJcmd := lists.Filtered(threads, func(t thread) bool { return t.isOfJcmd }); len(ofJcmd) > 0 {
		return ofJcmd // it repeats the others
	}
	return threads
}

// maxStackLines is how far a stack is followed. Java prints up to 1,024 frames.
const maxStackLines = 1100

// threadAt reads the thread that a heading begins.
func threadAt(heading string, rest []string) (thread, bool) {
	body := func() []string {
		if end := slices.Index(rest, ""); end >= 0 {
			return rest[:end]
		}
		return rest
	}
	frames := func() []frame { return framesIn(body()) }

	switch {
	case strings.HasPrefix(heading, "\t"): // most lines
		return thread{}, false
	case goroutineHeading.MatchString(heading):
		return thread{state: stateInGo(group(goroutineHeading, heading)), frames: frames()}, true
	case javaHeading.MatchString(heading):
		return javaThread(group(javaHeading, heading), group(javaState, firstOf(rest)), body()), true
	case jcmdHeading.MatchString(heading):
		m := jcmdHeading.FindStringSubmatch(heading)
		t := javaThread(m[1], m[2], body())
		t.isOfJcmd = true
		return t, true
	case pythonHeading.MatchString(heading):
		t := thread{frames: frames()}
		t.state = stateInPython(t.frames)
		return t, true
	case taskHeading.MatchString(heading):
		t := thread{frames: frames()}
		t.state = cmp.Or(stateInPython(t.frames), waiting)
		return t, true
	case strings.Contains(heading, nodeHeading):
		return thread{state: running, frames: frames()}, true
	}
	return thread{}, false
}

func stateInGo(state string) string {
	switch {
	case state == "running" || state == "runnable":
		return running
	case state == "sleep":
		return sleeping
	case strings.Contains(state, "Mutex"):
		return waitingForLock
	default:
		return state
	}
}

func javaThread(name, state string, body []string) thread {
	t := thread{name: name, frames: framesIn(body)}
	t.state = stateInJava(state, t.frames)

	released := "" // by Object.wait
	isInWait := slices.ContainsFunc(t.frames, func(f frame) bool { return f.function == "Object.wait" })
	for _, line := range body {
		switch m := javaMonitor.FindStringSubmatch(line); {
		case m == nil:
		case m[1] == "waiting to lock":
			t.wants = m[2]
		case m[1] != "locked", isInWait && released == "": // jcmd lists the released monitor as locked
			released = m[2]
		case m[2] != released && m[2] != t.wants:
			t.holds = append(t.holds, m[2])
		}
	}
	return t
}

func stateInJava(state string, frames []frame) string {
	inLock := slices.ContainsFunc(frames, func(f frame) bool { return !f.isOwn && strings.HasSuffix(f.function, "Lock.lock") })
	inSocket := slices.ContainsFunc(frames, func(f frame) bool { return !f.isOwn && strings.Contains(f.file, "Socket") })
	switch {
	case state == "BLOCKED" || inLock:
		return waitingForLock
	case state == "RUNNABLE" && !inSocket: // Java calls a thread runnable while it waits for the network
		return running
	case strings.HasSuffix(state, "(sleeping)") || slices.ContainsFunc(frames, func(f frame) bool { return f.function == "Thread.sleep" }):
		return sleeping
	default:
		return waiting
	}
}

// pythonWait matches the functions of libraries in which a thread or a task waits.
var pythonWait = regexp.MustCompile(`(?:^|[._])(?:wait\w*|select|get|result|join|accept|blocking|recv\w*|readinto)$`)

// stateInPython tells the state from the innermost call. Python shows no call of a function in C, such as that of a
// thread's lock.
func stateInPython(frames []frame) string {
	switch {
	case len(frames) == 0 || frames[0].isOwn:
		return ""
	case strings.HasSuffix(frames[0].function, "acquire"):
		return waitingForLock
	case frames[0].function == "sleep":
		return sleeping
	case pythonWait.MatchString(frames[0].function):
		return waiting
	default:
		return ""
	}
}
