package plan

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/input/course"
	"paxbank/client/input/setting"
	"paxbank/client/input/table"
	"paxbank/client/support/escape"
	"paxbank/client/support/invoked"
	"paxbank/internal/topology"
)

// This file notices that an expected file was written for another bank, and names the commands that correct a file.

// Stamps returns the bank that the plan assumes, and the one that its expected file says it is for. written is nil if
// the file does not say.
func (p *Plan) Stamps() (assumed setting.Stamp, written *setting.Stamp) { return p.assumed, p.written }

// OtherBank returns how these two differ, or nil.
func (p *Plan) OtherBank() *setting.Mismatch {
	asked := p.said.BankFlags
	if p.topologyAsked {
		asked.Bank = p.assumed.Bank
	}
	return setting.Compare(p.written, &p.assumed, asked)
}

// stampIn returns what the text of an expected file says about its bank, or nil.
func stampIn(text []byte) *setting.Stamp {
	comment, _ := table.FindComment(text, setting.StampPrefix)
	return setting.ParseStamp(comment)
}

// stamp describes the banks of all sets, selected or not.
func (c *choices) stamp(s *Options) setting.Stamp {
	stamp := setting.Stamp{Setting: setting.Setting{Bank: numbersOf(c.common), KeepState: new(c.answer.Kept())}}

	layout := ""
	if stamp.Bank.Empty() {
		layout = fmt.Sprintln(c.common.Hash())
	}
	ofOwnBank := slices.Concat(slices.Collect(maps.Keys(c.files)), slices.Collect(maps.Keys(c.sets)))
	slices.Sort(ofOwnBank)
	for _, set := range slices.Compact(ofOwnBank) {
		if hash := c.of(set).Hash(); hash != c.common.Hash() {
			layout += fmt.Sprintln(set, hash)
		}
	}
	if layout == "" {
		return stamp
	}

	var files []string
	for _, path := range slices.Compact(append([]string{c.said.Course.Name, c.said.Topology}, s.Topology...)) {
		if path != "" {
			files = append(files, filepath.Base(path))
		}
	}
	sum := sha256.Sum256([]byte(layout))
	stamp.Layout, stamp.LayoutFrom = fmt.Sprintf("%x", sum[:4]), strings.Join(files, " and ")
	return stamp
}

// numbersOf returns the four numbers of a bank, or none if they do not describe it.
func numbersOf(t *topology.Topology) course.Bank {
	clusters, nodes, items := len(t.Clusters), len(t.Clusters[0].Nodes), t.ItemCount()
	uniform, err := topology.Uniform(clusters, nodes, items, t.InitialBalance)
	if err != nil {
		return course.Bank{}
	}
	if uniform.ItemNames = t.ItemNames; uniform.Hash() != t.Hash() {
		return course.Bank{}
	}
	return course.Bank{Clusters: &clusters, NodesPerCluster: &nodes, Items: &items, InitialBalance: new(t.InitialBalance)}
}

// damagedRecord is the error about a comment whose bank cannot be read.
func (s *Options) damagedRecord(p *Plan) error {
	return fmt.Errorf("%s: %q in the comment %q cannot be read, so the bank of this file is not known.\n"+
		"  Correct the comment, or add the flags for the bank to this command, which rewrites the file:\n    %s --new-bank",
		filepath.Base(p.ExpectedPath), p.written.Damaged, setting.StampPrefix, s.UpdateLine(p))
}

// lacksLayout reports whether the expected file records a bank that only another file describes, and nothing names a
// bank in its place.
func (s *Options) lacksLayout(p *Plan, c *choices) bool {
	isNamed := c.namesBank() || len(c.files) > 0 || !s.Bank.Empty()
	return p.written != nil && p.written.Layout != "" && !isNamed
}

// refuseMissingLayout returns an error if the rows would be compared with a bank that they are known not to be for.
func (s *Options) refuseMissingLayout(p *Plan, c *choices) error {
	if s.SkipExpected || !s.lacksLayout(p, c) {
		return nil
	}
	// The recorded numbers describe all sets but some, and the comment does not say which.
	if mayFitSelection := s.Sets != "" && !p.written.Bank.Empty(); mayFitSelection {
		return nil
	}
	return fmt.Errorf("%s %s", filepath.Base(p.ExpectedPath), s.ExplainOtherBank(p, p.OtherBank()))
}

// UseBankOfFile says how to repeat the command with the bank of the expected file, in indented lines.
func (s *Options) UseBankOfFile(p *Plan, m *setting.Mismatch) string {
	if m.NeedsFiles && s.Unattended {
		return "  To use that bank, give the section the `topology:` or `course:` that the file was written with."
	}
	if m.NeedsFiles {
		return "  To use that bank, give the --topology or --course that the file was written with."
	}

	o := s.withBank(m.Flags)
	if p.said.Topology != "" && !o.Bank.Empty() { // all numbers replace the file
		o.Bank = p.written.Bank
		o.Topology = slices.DeleteFunc(slices.Clone(s.Topology), func(arg string) bool { return !setTopology.MatchString(arg) })
	}
	return "  To use that bank:\n    " + s.suggest(p.Path, o)
}

// otherBankWarning returns the warning about an expected file for another bank, or "". A command that does not read the
// rows needs none if its flags ask for the difference.
func (s *Options) otherBankWarning(p *Plan) string {
	m := p.OtherBank()
	if m == nil || s.ReplacesBank {
		return ""
	}
	if s.SkipExpected && m.Asked {
		return ""
	}
	return fmt.Sprintf("%s: warning: this file %s", filepath.Base(p.ExpectedPath), s.ExplainOtherBank(p, m))
}

// ExplainOtherBank continues a sentence about an expected file with how its bank differs, and adds both remedies.
func (s *Options) ExplainOtherBank(p *Plan, m *setting.Mismatch) string {
	return fmt.Sprintf("%s.\n%s\n  To rewrite the file for this bank:\n    %s --new-bank",
		m.Summary(), s.UseBankOfFile(p, m), s.withBank(p.RecordedBank()).UpdateLine(p))
}

// UpdateLine returns the command that brings the expected file of a plan up to date, under the rules of s.Use. For a
// workbook, which paxbank does not write, the command lists the cells to change.
func (s *Options) UpdateLine(p *Plan) string {
	args := append([]string{invoked.Command(), "expect", p.Path, "--update"}, s.Args()...)
	if s.Use != nil {
		used := p.Decide(*s.Use)
		ofExpect := setting.Setting{Rules: setting.Rules{Order: used.Order, Semantics: used.Semantics}}
		unaided := p.Decide(setting.Question{ExpectedFile: p.written.Remembered(), Program: s.OwnProgram})
		args = append(args, ofExpect.Without(unaided.Setting).Args()...)
	}
	if p.inWorkbook {
		args = append(args, "--dry-run")
	}
	return escape.CommandLine(args)
}
