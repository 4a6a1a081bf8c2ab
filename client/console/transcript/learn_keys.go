package transcript

import (
	"slices"
	"strings"
)

// A recording may not show which key of a menu runs a set. Here both 1 and 4 might, and only trial runs can tell:
//
//	1) Process transactions
//	2) Print balances
//	3) Quit
//	4) Next set

// maxOtherKeys bounds the trial runs, each of which waits for transfers that may never come.
const maxOtherKeys = 4

// OtherKeys returns the proposal with each other key of the program's menu in `next`, the likeliest first. It returns
// nil if there is no such menu, if the user gave `next`, or if the menu's words point to the proposal's key alone.
// all are the proposals for the same recording.
func (p *Proposal) OtherKeys(all []*Proposal) (others []*Proposal) {
	menu, own := End(p.menu), p.Console.Next
	keys := keysOf(menu)
	isKey := func(key string) bool { return strings.EqualFold(key, own) }
	// Without a command for sets, only kept balances need one: otherwise each set can get a new start.
	lacksKey := p.script.next == nil && p.end != nil && p.end.run.Keep && p.Console.Type == nil
	if p.given("next") || !slices.ContainsFunc(keys, isKey) && !lacksKey {
		return nil
	}

	var likely, possible []string
	for _, key := range keys {
		entry := entryOf(menu, key)
		switch {
		case isKey(key) || p.showsBalancesBy(key) || printWords.MatchString(entry):
		case nextWords.MatchString(entry):
			likely = append(likely, key)
		case !quitWords.MatchString(entry):
			possible = append(possible, key)
		}
	}
	if likely == nil && nextWords.MatchString(entryOf(menu, own)) {
		return nil
	}

	for _, key := range append(likely, possible...) {
		if other := p.withKey(key, all); other != nil && len(others) < maxOtherKeys {
			others = append(others, other)
		}
	}
	return others
}

func (p *Proposal) showsBalancesBy(key string) bool {
	return slices.ContainsFunc(p.script.ask, func(e entry) bool { return e.purpose == showsBalances && e.lines[0] == key })
}

// withKey returns a proposal that runs sets by a key, or nil. If the person has typed the key, one of all has it.
func (p *Proposal) withKey(key string, all []*Proposal) *Proposal {
	if at := slices.IndexFunc(all, func(o *Proposal) bool { return o.Console.Next == key }); at >= 0 {
		return all[at]
	}
	s := p.script
	s.next = []entry{{lines: Command{key}}}
	return p.withScript(s)
}
