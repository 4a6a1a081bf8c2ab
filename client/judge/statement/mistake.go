package statement

// This file describes how a bank can misapply one transfer, and asks what the transfer's other item says about that.
//
// Say (1, 2, 3) has committed, and item 1 is 3 too low. If item 2 is 3 too high, it confirms that the transfer was
// doubled. If item 2 is right, only the debit was.

// transferMistake says that one side of a transfer was applied more or less often than it should have been.
type transferMistake struct {
	side       transferSide
	extraTimes int64 // +1 if it was applied once too often, -1 if it is missing
}

// amount returns by how much the mistake changes the balance.
func (mistake transferMistake) amount() int64 { return mistake.extraTimes * mistake.side.change }

// timesApplied returns how often the debit or credit was applied. It is negative if the opposite change was made.
func (mistake transferMistake) timesApplied() int64 {
	return mistake.side.transfer.timesToApply + mistake.extraTimes
}

// usualExtraTimes has the mistakes that are tried for a transfer, by how often it should have been applied.
var usualExtraTimes = [...][]int64{
	never: {1, -1, 2},     // applied, undone although it was never applied, applied twice
	once:  {1, -1, 2, -2}, // applied twice, lost, applied three times, reversed
}

// explanation is a list of mistakes that add up to a difference.
type explanation []transferMistake

// amount returns by how much the mistakes change the balance together.
func (group explanation) amount() (sum int64) {
	for _, mistake := range group {
		sum += mistake.amount()
	}
	return sum
}

// mismatch is a wrong balance of an item.
type mismatch struct {
	accounts map[int64]*account // of all items
	account  *account
	wrong    *seenBalance
}

// otherItemDifference returns by how much the other item of a mistake's transfer is off at the end of the set, if
// possible on the same node.
func (s *mismatch) otherItemDifference(mistake transferMistake) difference {
	return s.accounts[s.account.otherItem(mistake.side.transfer)].finalDifference(s.wrong.firstNode())
}

// otherItemConfirms reports whether the other item of a mistake's transfer is wrong by the opposite amount.
func (s *mismatch) otherItemConfirms(mistake transferMistake) bool {
	other := s.otherItemDifference(mistake)
	return other.explainedBy(-mistake.amount()) && !other.isRight()
}

// otherItemLacksError reports whether the other item of a mistake's transfer is known not to share the error. If
// some of that item's transfers are undecided, its balance may fit both with and without the error.
func (s *mismatch) otherItemLacksError(mistake transferMistake) bool {
	other := s.otherItemDifference(mistake)
	return other.isRight() && !other.explainedBy(-mistake.amount())
}

// effectOf returns the word for what went wrong with a transfer. For a wrong read that is "unseen" or "seen". For a
// wrong balance it is "applied-while-down", "doubled", "reversed", "half-applied" (the other item is right), "lost" or
// "wrongly-applied".
func (s *mismatch) effectOf(mistake transferMistake) string {
	ofRead := s.wrong.read != nil
	switch {
	case ofRead && mistake.extraTimes < 0:
		return "unseen"
	case ofRead:
		return "seen"
	case s.wrong.precedes(mistake.side.transfer):
		return "applied-while-down"
	case mistake.timesApplied() > 1 || mistake.timesApplied() < 0:
		return mistake.effect()
	case s.otherItemLacksError(mistake) && !s.account.replicasDiffer:
		return "half-applied"
	}
	return mistake.effect()
}

// effect returns the word for what went wrong with one side of a transfer, whatever the other side shows.
func (mistake transferMistake) effect() string {
	switch {
	case mistake.timesApplied() > 1:
		return "doubled"
	case mistake.timesApplied() < 0:
		return "reversed"
	case mistake.timesApplied() == 0:
		return "lost"
	}
	return "wrongly-applied"
}
