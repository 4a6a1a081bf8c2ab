package judgetest

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

func NodeName(n int) string { return "n" + strconv.Itoa(n+1) }

func PrintedSet(rules outcome.Rules) *record.Set {
	return &record.Set{Topology: topology.Default(), Order: setting.Free, Semantics: setting.Lenient, Rules: rules, Console: &record.Console{}}
}

// ShownSet reads "commands | live nodes | balances". "1=9" is item 1 on all nodes of its cluster, "1=9/9/-" on
// each, and "#0=committed" or "#0=9" the answer to the first command.
func ShownSet(t *testing.T, rules outcome.Rules, text string) *record.Set {
	t.Helper()
	parts, set := strings.Split(text, "|"), PrintedSet(rules)
	file, err := testset.Parse("t.csv", []byte(`1,"`+strings.Join(strings.Fields(parts[0]), "\",\n,\"")+`",`))
	if err != nil {
		t.Fatal(err)
	}
	if set.Set = file.Sets[0]; strings.TrimSpace(parts[1]) != "" {
		set.Set.Live = strings.Fields(parts[1])
	}
	for word := range strings.FieldsSeq(parts[2]) {
		name, values, _ := strings.Cut(word, "=")
		item, _ := strconv.Atoi(strings.TrimPrefix(name, "#"))
		if name[0] == '#' {
			a := record.Answer{Command: item, Outcome: outcome.Value}
			if a.Value, err = strconv.ParseInt(values, 10, 64); err != nil {
				a.Outcome = outcome.Outcome(values)
			}
			set.Console.Answers = append(set.Console.Answers, a)
			continue
		}
		for n, value := range slices.Repeat(strings.Split(values, "/"), 3)[:3] {
			if b, err := strconv.ParseInt(value, 10, 64); err == nil {
				set.Console.Balances = append(set.Console.Balances, record.Printed{Node: NodeName(item/3001*3 + n), Item: int64(item), Balance: b})
			}
		}
	}
	return set
}
