package setting

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/support/textfmt"
)

// Description is what has to be equal for two figures to be comparable. A part is "" if there is none.
type Description struct {
	Program string `json:"program,omitzero"`
	Bank    string `json:"bank"`
	Course  string `json:"course,omitzero"`
	Rules   string `json:"rules,omitzero"`
	Delay   string `json:"delay,omitzero"`
	Load    string `json:"load,omitzero"`
	// Details has the further parts by their names, such as "deadline". They are compared, but too many for one line.
	Details map[string]string `json:"details,omitempty"`
}

// EarlyRelease is the flag that changes the protocol of the reference server.
const EarlyRelease = "--early-release"

// DescribeProgram adds the early release to the title of a program, unless the title names it.
func DescribeProgram(title string, earlyRelease bool) string {
	if earlyRelease && !strings.Contains(title, EarlyRelease) {
		return strings.TrimSpace(title + " " + EarlyRelease)
	}
	return title
}

// DescribeBank describes the size of a bank.
func DescribeBank(clusters, nodes int, items, balance int64) string {
	return fmt.Sprintf("%s in %s, %d items with a balance of %d", textfmt.Count(nodes, "node"), textfmt.Count(clusters, "cluster"), items, balance)
}

// DescribeCourse names a course without its directory. One that is written out in braces stands for itself.
func DescribeCourse(given string) string {
	if strings.Contains(given, "{") {
		return strings.Join(strings.Fields(given), " ")
	}
	return given[strings.LastIndexAny(given, `/\`)+1:]
}

// DescribeRules names the value of --semantics as the manual does.
func DescribeRules(semantics string) string {
	if semantics == "course" {
		return "lenient"
	}
	return "strict"
}

// Skew continues a load with how it favours some items. It returns "" for a uniform load. hot is the value of --hot.
func Skew(zipf float64, hot string) string {
	switch {
	case hot != "":
		return ", hot items " + hot
	case zipf > 0:
		return fmt.Sprintf(", zipf %g", zipf)
	}
	return ""
}

type part struct{ name, format, value string }

// parts begins with the bank, so that no spreadsheet takes a user's text for a formula.
func (s Description) parts() []part {
	return []part{
		{"bank", "%s", s.Bank},
		{"program", "%s", s.Program},
		{"course", "course %s", s.Course},
		{"rules", "%s rules", s.Rules},
		{"delay", "delay %s", s.Delay},
		{"load", "%s", s.Load},
	}
}

// String returns all parts in one line.
func (s Description) String() string {
	var all []string
	for _, p := range s.parts() {
		if p.value != "" {
			all = append(all, fmt.Sprintf(p.format, p.value))
		}
	}
	return strings.Join(all, "; ")
}

// Rows returns the name and the value of each part and detail that there is.
func (s Description) Rows() (rows [][]string) {
	for _, p := range s.whole(s.Details) {
		if p.value != "" {
			rows = append(rows, []string{p.name, p.value})
		}
	}
	return rows
}

// whole returns the parts, and then the details with the names of a map.
func (s Description) whole(named map[string]string) []part {
	all := s.parts()
	for _, name := range slices.Sorted(maps.Keys(named)) {
		all = append(all, part{name: name, value: s.Details[name]})
	}
	return all
}

// Differences names the parts and details in which another setting differs.
func (s Description) Differences(other Description) (all []string) {
	named := maps.Collect(maps.All(s.Details))
	maps.Copy(named, other.Details)
	others := other.whole(named)
	for i, p := range s.whole(named) {
		if p.value != others[i].value {
			all = append(all, fmt.Sprintf("%s: %s → %s", p.name, cmp.Or(p.value, "none"), cmp.Or(others[i].value, "none")))
		}
	}
	return all
}

// Details returns those of some details that have a value.
func Details(all map[string]string) map[string]string {
	maps.DeleteFunc(all, func(_, value string) bool { return value == "" })
	return all
}

// Yes is the value of a detail that applies or does not.
func Yes(applies bool) string {
	if applies {
		return "yes"
	}
	return ""
}
