package cli

import (
	"crypto/sha256"
	"fmt"
	"io"
	"slices"
	"strings"

	"paxbank/client/input/course"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// describeSets returns a fingerprint of each set, by its number. It changes with the commands, the live nodes, the
// expected rows, the bank and the rules, but not with comments, points or line numbers. With kept balances it also
// covers the earlier sets. parts is the setting as a run stores it. The result is empty if the inputs cannot be read.
func describeSets(inputs []plan.Input, parts map[string]string, kept bool) map[int]string {
	files := map[string][]byte{}
	for _, in := range inputs {
		files[in.Name] = in.Data
	}
	c, err := course.Parse(plan.CourseInput, course.Upgrade(files[plan.CourseInput]))
	if err != nil {
		c = &course.Course{}
	}
	file, err := c.Layout().Parse(plan.TestSetInput, files[plan.TestSetInput])
	if err != nil {
		return nil
	}

	rows := map[int][]testset.Expectation{}
	var ofAllSets []testset.Expectation
	all, _ := testset.ParseExpected(plan.ExpectedInput, files[plan.ExpectedInput]) // a run may have none
	for _, e := range all {
		if e.AllSets {
			ofAllSets = append(ofAllSets, e)
		} else {
			rows[e.Set] = append(rows[e.Set], e)
		}
	}

	prints, start := map[int]string{}, describeBank(files, parts)
	for i := range file.Sets {
		set, sum := &file.Sets[i], sha256.New()
		fmt.Fprintln(sum, start)
		describeCommands(sum, set)
		if kept {
			start = fmt.Sprintf("%x", sum.Sum(nil))
		}

		for _, e := range slices.Concat(rows[set.Number], ofAllSets) {
			// A row such as line:12 means another command once the lines of its set have moved.
			named, _ := slices.BinarySearchFunc(set.Commands, e.TargetLine, func(c testset.Command, line int) int { return c.Line - line })
			fmt.Fprintln(sum, e.Check, e.Target, named, e.Expected)
		}
		prints[set.Number] = fmt.Sprintf("%x", sum.Sum(nil))
	}
	return prints
}

func describeCommands(w io.Writer, set *testset.Set) {
	fmt.Fprintln(w, set.Live, set.Failed(), set.Contacts)
	for i := range set.Commands {
		fmt.Fprintln(w, set.Commands[i].Text)
	}
}

// describeBank returns the setting, the course, and the topologies without their addresses.
func describeBank(files map[string][]byte, parts map[string]string) string {
	hashes := map[string]any{}
	for name, data := range files {
		if !strings.HasPrefix(name, "topology") {
			continue
		}
		if t, err := topology.ParseYAML(name, data); err == nil {
			hashes[name] = t.Hash()
		}
	}
	return fmt.Sprintln(parts, string(files[plan.CourseInput]), hashes) // maps are printed in the order of their keys
}
