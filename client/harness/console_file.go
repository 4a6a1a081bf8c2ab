package harness

import (
	"fmt"
	"slices"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/input/testset"
)

// This file makes the test set file for one start of a student's client program. Say that the plan has the sets 3, 4
// and 7, and the program is started for set 4. Its file then has the sets 4 and 7, usually renumbered as 1 and 2. It
// ends with a spare set 3, which is never run: many programs exit after their last set, before paxbank can ask for the
// balances, and the spare set keeps them alive.

// numbersOfReadableSets returns the original numbers of the sets that were chosen for this start. It leaves out sets
// with commands such as Hold or Kill, which the program could not read.
func (p *consoleProgram) numbersOfReadableSets() (numbers []int) {
	for _, set := range p.plan.Sets[p.firstPosition : p.lastPosition+1] {
		if !set.Midflight() {
			numbers = append(numbers, set.Number)
		}
	}
	return numbers
}

// replaceTestSet replaces the whole test set in o with the program's file: the sets in p.originalNumbers, renumbered
// and followed by a spare set where that applies. It returns an operator.LimitError, which blames paxbank and not the
// project, if the program cannot be started with such a file.
func (p *consoleProgram) replaceTestSet(o *operator.Options) error {
	wholeFile := o.TestSet
	firstNumber := p.originalNumbers[0]
	if p.renumbersSets() {
		o.TestSet = transcript.Renumbered(p.plan.File, wholeFile, p.originalNumbers)
		o.Note = fmt.Sprintf("paxbank: started for set %d, which is set 1 in the program's file", firstNumber)
	}

	// Cut finds the sets by their lines in the original file, so it takes the original numbers.
	keepsSet := func(number int) bool { return slices.Contains(p.originalNumbers, number) }
	o.TestSet = p.plan.File.Cut(o.TestSet, keepsSet)

	getsFreshWorkingDir := p.description.RunsInCopy()
	if !getsFreshWorkingDir {
		return nil
	}

	// A program that paxbank cannot give a file always begins with the first set of its own.
	startsInMiddle := firstNumber != p.plan.File.Sets[0].Number
	if startsInMiddle && !p.description.TakesTestSet() {
		reason := operator.Uncalibrated(p.description) // what the description lacks
		return &operator.LimitError{Err: fmt.Errorf("the program cannot be started at set %d; %s", firstNumber, reason)}
	}

	// A program that does not pause between sets would run the spare set too.
	if !p.description.RunsWholeFile() {
		spareNumber := slices.Max(p.numbersInFile()) + 1
		o.TestSet = transcript.Padded(p.plan.File, wholeFile, o.TestSet, spareNumber, o.Topology)
	}
	return nil
}

// renumbersSets reports whether the chosen sets are numbered from 1 in the program's file. They are if the program runs
// in a copy of the project and gets only a part of the test set.
func (p *consoleProgram) renumbersSets() bool {
	chosen := p.lastPosition - p.firstPosition + 1
	return p.description.RunsInCopy() && chosen < len(p.plan.File.Sets)
}

// numbersInFile returns the numbers that the chosen sets have in the program's file. For the sets 4, 5 and 7 these are
// 1, 2 and 3 if they were renumbered.
func (p *consoleProgram) numbersInFile() []int {
	numbers := slices.Clone(p.originalNumbers)
	if p.renumbersSets() {
		for i := range numbers {
			numbers[i] = i + 1
		}
	}
	return numbers
}

// withNumberInFile returns a set with the number that it has in the program's file. A set that is not in that file,
// because the caller has added it since the start, keeps its number.
func (p *consoleProgram) withNumberInFile(set testset.Set) testset.Set {
	if i := slices.Index(p.originalNumbers, set.Number); i >= 0 {
		set.Number = p.numbersInFile()[i]
	}
	return set
}

// placeInFile says where the set at a position of the plan stands among the sets in the program's file.
func (p *consoleProgram) placeInFile(position int) operator.Position {
	return operator.Position{
		First: position == p.firstPosition,
		Last:  position == p.lastPosition,
		Among: p.numbersInFile(),
	}
}

// hasSpareSetAfter reports whether the program's file is sure to go on after the set at a position. paxbank appends a
// spare set to the file, so that the program does not exit after the last real one. That needs a file that can take
// one, and a program that is restarted for each set, was started for this one, and pauses between sets.
func (p *consoleProgram) hasSpareSetAfter(position int) bool {
	wholeFile := p.operator.TestSet
	spareNumber := len(p.plan.File.Sets) + 1
	padded := transcript.Padded(p.plan.File, wholeFile, wholeFile, spareNumber, p.plan.Sets[position].Topology)
	canAddSet := len(padded) > len(wholeFile) // Padded returns the file unchanged if it cannot add one

	startedForThisSet := position == p.firstPosition && p.description.RestartEachSet
	return canAddSet && startedForThisSet && !p.description.RunsWholeFile()
}
