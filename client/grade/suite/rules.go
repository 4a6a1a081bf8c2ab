package suite

import (
	"time"

	"paxbank/client/input/setting"
	"paxbank/internal/yamlfile"
)

// This file has the rules of a section. The table setting.Parts says which there are.

// ruleFields returns the fields of a section that are rules.
func ruleFields() (names []string) {
	for _, part := range setting.Parts {
		if part.Suite != "" {
			names = append(names, part.Suite)
		}
	}
	return names
}

// rules reads those fields.
func (r *suiteReader) rules(f yamlfile.Fields) setting.Rules {
	var given setting.Setting
	for _, part := range setting.Parts {
		switch to := part.Field(&given).(type) {
		case *string:
			r.Choice(f, part.Suite, to, part.Words...)
		case *time.Duration:
			r.duration(f, part.Suite, to, time.Duration(part.Least), time.Duration(part.Most))
		case *int:
			r.Number(f, part.Suite, to, int(part.Least), int(part.Most))
		case *bool:
			r.boolean(f, part.Suite, to)
		}
	}
	return given.Rules
}

// setRules keeps the rules that a section can have. The others come with the files of its test set.
func (s *Section) setRules(a setting.Answer) {
	s.Rules = a.Only(func(part setting.Part) bool { return part.Suite != "" }).Rules
	s.orderGiven = a.Chosen.Order != ""
}

// RulesFor returns the rules by which a submission with nodes, or with a console, is run.
func (s *Section) RulesFor(console bool) setting.Rules {
	r := s.Rules
	r.Order = s.OrderFor(console)
	return r
}

// Flags returns the flags with which paxbank run gives the test set the setting of the section, with its course file
// or without it.
func (s *Suite) Flags(sec *Section) []string {
	unaided := setting.Question{Program: s.program()}
	used := sec.Plan.Decide(setting.Question{Program: s.program(), Section: sec.RulesFor(s.Console != "")})

	flags := sec.Plan.BankFlags()
	flags.Rules = used.Without(setting.Decide(unaided).Setting).Over(used.Without(sec.Plan.Decide(unaided).Setting)).Rules
	if TypesAtOnce(sec, s.Console) { // that takes the flag, although its value is the default
		flags.Order = setting.Free
	}
	return flags.For(s.program()).Args()
}
