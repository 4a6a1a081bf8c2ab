package consoles_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

// habits is a combination of the toy's habits.
type habits struct {
	prompt, input, form, where, end, noise, restart string
}

func randomHabits(seed uint64) habits {
	r := rand.New(rand.NewPCG(seed, 28))
	pick := func(all ...string) string { return all[r.IntN(len(all))] }
	h := habits{
		pick("", "menu", "none"), pick("", "fixed", "load", "typed"), pick("", "sentence", "protobuf", "port", "box", "changed"),
		pick("", "menu", "output", "file"), pick("", "late", "done", "hangs"), pick("", "log"), pick("each_set", "after_crash"),
	}
	if h.input == "typed" || h.end == "hangs" && h.prompt == "none" {
		h.end = ""
	}
	return h
}

// announced replaces the habits by which paxbank can only tell from a silence that the toy is ready. A real process
// is also silent when the machine stalls, so these habits run only in virtual time.
func (h habits) announced() habits {
	if h.prompt == "none" {
		h.prompt = ""
	}
	if h.end != "done" {
		h.end = ""
	}
	return h
}

// start returns the fields that start the toy.
func (h habits) start(bug string) string {
	return fmt.Sprintf("env: {PROMPT: %q, INPUT: %q, FORM: %q, WHERE: %q, END: %q, NOISE: %q, BUG: %q}\n", h.prompt, h.input, h.form, h.where, h.end, h.noise, bug) +
		"servers: {start: 'TOY server {number}', prompt: 'node> '}\nsettle: 100ms\nrestart: " + cmp.Or(h.restart, "each_set") + "\n" +
		"start: TOY client" + map[string]string{"": " {testset}", "fixed": "\ntestset: in/tests.csv"}[h.input] + "\n" +
		map[string]string{"file": "read_from: node{number}.log\n"}[h.where]
}

// ask returns what is typed for balances.
func (h habits) ask() []string {
	at := map[string]string{"menu": "@{node} "}[h.where]
	switch {
	case h.form == "changed":
		return []string{at + "show"}
	case h.prompt == "menu" && at == "":
		return []string{"2", "{item}"}
	}
	return []string{at + "show {item}"}
}

func (h habits) description(bug string) string {
	return h.start(bug) + "ask: [['" + strings.Join(h.ask(), "', '") + "']]\n" +
		map[string]string{"": "prompt: 'bank> '\n", "menu": "prompt: Choice\n"}[h.prompt] +
		cmp.Or(map[string]string{"load": "load: open {testset}\nnext: go\n", "typed": "type: {transfer: 'pay {from} {to} {amount}', fail: 'fail {number}'}\n"}[h.input], "next: go\n") +
		map[string]string{"changed": "tables: changed\n"}[h.form] +
		map[string]string{"output": "read_from: servers\n"}[h.where] +
		map[string]string{"done": "done: all answered\n", "hangs": "on_timeout: giveup\ntimeout: 300ms\n"}[h.end]
}

// eachSeed runs a test for combinations of habits in virtual time, and for some of them with real processes too. Only
// the first few are not long tests.
func eachSeed(t *testing.T, quick, seeds uint64, real []uint64, test func(*project, uint64, habits)) {
	t.Parallel()
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			if t.Parallel(); seed >= quick {
				testenv.Long(t)
			}
			test(newVirtualProject(t, twoSets, nil), seed, randomHabits(seed))
		})
	}
	for _, seed := range real {
		t.Run(fmt.Sprint(seed, " with processes"), func(t *testing.T) {
			testenv.Long(t)
			t.Parallel()
			test(newProject(t, twoSets), seed, randomHabits(seed).announced())
		})
	}
}

// The seeds with processes have answers in all four places.
func TestCorrectBankPassesWithAnyHabits(t *testing.T) {
	eachSeed(t, 8, 24, []uint64{0, 1, 2, 3}, func(p *project, _ uint64, h habits) {
		p.expect(h.description(""), "pass pass")
	})
}

func TestFaultyBankFailsWithAnyHabits(t *testing.T) {
	eachSeed(t, 2, 16, []uint64{4}, func(p *project, seed uint64, h habits) {
		bug := []string{"overdraft", "twice", "lost", "stale"}[seed%4]
		description := h.description(bug)
		if p.virtual != nil { // a stall of the machine must not outlast the deadline
			description += "deadline: 8s\n"
		}
		p.expect(description, "fail pass")
	})
}

func TestLearnedDescriptionJudgesRightly(t *testing.T) {
	eachSeed(t, 1, 10, []uint64{0}, func(p *project, seed uint64, h habits) {
		// A recording does not know yet how the toy announces its end, and so goes on after a silence.
		if h.end == "hangs" || p.virtual == nil {
			h.end = ""
		}
		if seed%3 == 0 && h.where == "" {
			h.form = "unusual"
		}
		ask := func(item string) string {
			return strings.NewReplacer("{item}", item, "{node}", "n1").Replace(strings.Join(h.ask(), "\n")) + "\n"
		}
		typed := map[string]string{"load": "open {testset}\n"}[h.input] + "go\n" + ask("21") + ask("24") + "go\n" + ask("32")
		if h.input == "typed" {
			typed = "pay 23 24 2\n" + ask("23") + ask("24") + "fail 3\n"
		}
		p.write("in/tests.csv", twoSets)
		base := strings.NewReplacer("testset: in/tests.csv\n", "", "read_from: node{number}.log\n", "").Replace(h.start("")) // which are to be found
		learned := p.learn(base, typed)
		if strings.Contains(learned, "replicas: one") {
			p.Fatal(learned)
		}
		p.expect(learned, "pass pass")
	})
}
