package onconsole

import (
	"slices"
	"strings"
	"unicode"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// This file learns how a student's program words a commit, so that it can notice a line that is different. paxbank does
// not understand most lines that a program prints about a transfer.
//
// The wording of a line is a hash of its words, without numbers and names. So "transfer 1 -> 2 committed" and "transfer
// 7 -> 9 committed" have the same wording, and "transfer 1 -> 2 dropped" has another.

// maxWordings limits the known wordings of commits. A program with more has no usual line for a commit.
const maxWordings = 64

// crossShardBit is set in the wording of a line about a cross-shard transfer, because programs use other words for
// these.
const crossShardBit = 1

// transferKey is what equal transfers have in common. The lines of a program cannot tell them apart.
type transferKey struct{ from, to, amount int64 }

// keyOf returns the items and the amount of a transfer.
func keyOf(transfer *testset.Command) transferKey {
	return transferKey{transfer.From, transfer.To, transfer.Amount}
}

// lastLineByTransfer returns the last line that the program has printed about each transfer.
func lastLineByTransfer(ev *Evidence) map[transferKey]string {
	lines := map[transferKey]string{}
	for _, said := range slices.Concat(ev.Set.Console.Said, ev.Set.Console.SaidOfEqual) {
		if isPositionIn(ev.Commands, said.Command) {
			lines[keyOf(&ev.Commands[said.Command])] = said.Text
		}
	}
	return lines
}

// wordingsOfCommits returns hashes of how the program words its last line about a committed transfer, from this set and
// earlier ones, ascending. This set adds none unless an execution explains its whole output.
func wordingsOfCommits(ev *Evidence) []uint32 {
	wordings := slices.Clone(conductBefore(ev).CommitLines)
	lastLines := lastLineByTransfer(ev)
	if len(lastLines) == 0 || !ev.Best.explainsAll() {
		return wordings
	}

	// Among equal transfers, the last line counts only if all of them were seen to commit.
	committed := ev.Best.committed()
	for position := range ev.Commands {
		// Transfers that cancel each other change no balance, so nothing shows that they ran.
		if seenToCommit := committed[position] && !ev.Best.cancelling[position]; !seenToCommit {
			delete(lastLines, keyOf(&ev.Commands[position]))
		}
	}

	for position := range ev.Commands {
		command := &ev.Commands[position]
		if line, printed := lastLines[keyOf(command)]; printed && len(wordings) < maxWordings {
			wordings = insertSorted(wordings, wordingOf(ev.Set.Topology, command, line))
		}
	}
	return wordings
}

// isUnusualWording reports whether the hash of a line's words is missing from known, the hashes of lines about commits.
// It says no if known has none for the same kind of transfer, within a shard or across shards, or has reached
// maxWordings.
func isUnusualWording(wording uint32, known []uint32) bool {
	isForSameKind := func(other uint32) bool { return (other & crossShardBit) == (wording & crossShardBit) }
	canCompare := slices.ContainsFunc(known, isForSameKind) && len(known) < maxWordings
	return canCompare && !slices.Contains(known, wording)
}

// wordingOf returns a hash of the distinct words in a printed line about a transfer, without numbers, single letters
// and item names. One bit of it says whether the transfer is cross-shard.
func wordingOf(bank *topology.Topology, transfer *testset.Command, line string) uint32 {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	sender, receiver := bank.ItemName(transfer.From), bank.ItemName(transfer.To)
	isNameOrNumber := func(word string) bool {
		isSingleLetter := len(word) == 1 // such as item A
		return isSingleLetter || word == sender || word == receiver || strings.ContainsFunc(word, unicode.IsDigit)
	}

	words := slices.DeleteFunc(strings.FieldsFunc(line, isSeparator), isNameOrNumber)
	slices.Sort(words)
	hash := hashOf(strings.Join(slices.Compact(words), " "))

	senderCluster, _ := bank.Items.Cluster(transfer.From)
	receiverCluster, _ := bank.Items.Cluster(transfer.To)
	if senderCluster != receiverCluster {
		return hash | crossShardBit
	}
	return hash &^ crossShardBit
}
