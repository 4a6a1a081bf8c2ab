package expectfile

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
)

// This file keeps a checksum of each set in the comment of an expected file, so that a later update knows which set is
// which.

// maxRemembered keeps the comment within the 32,767 characters of a spreadsheet's cell.
const maxRemembered = 2000

// checksums returns a checksum of the live nodes and the commands of each set, by its number. Titles and layout do not
// count.
func (u *Updater) checksums() map[int]string {
	checksums := map[int]string{}
	for _, set := range u.Plan.File.Sets {
		sum := sha256.New()
		fmt.Fprintln(sum, set.Live, set.Contacts)
		for i := range set.Commands {
			fmt.Fprintln(sum, set.Commands[i].Text)
		}
		checksums[set.Number] = fmt.Sprintf("%x", sum.Sum(nil)[:3])
	}
	return checksums
}

// rememberedSets returns the sets as they were at the last update, or nil.
func (file *expectedFile) rememberedSets() []setting.SetStamp {
	if stamp := setting.ParseStamp(file.comment); stamp != nil {
		return stamp.Sets
	}
	return nil
}

// setsToRemember returns the sets for the new comment. A set that is not selected keeps its entry, as it keeps its rows.
func (u *Updater) setsToRemember(file *expectedFile, rows []*fileRow) []setting.SetStamp {
	if len(u.Plan.File.Sets) > maxRemembered {
		return nil
	}
	hasRows := map[int]bool{}
	for _, row := range rows {
		hasRows[setOf(&row.written)] = true
	}

	isSelected := func(set setting.SetStamp) bool { return u.isSelected(&testset.Expectation{Set: set.Number}) }
	sets := slices.DeleteFunc(file.rememberedSets(), isSelected)
	checksums := u.checksums()
	for _, set := range u.Plan.Sets {
		sets = append(sets, setting.SetStamp{Number: set.Number, Checksum: checksums[set.Number], HasRows: hasRows[set.Number]})
	}
	slices.SortFunc(sets, func(a, b setting.SetStamp) int { return a.Number - b.Number })
	return sets
}
