package onconsole

import "paxbank/client/judge/witness"

// This file has ranges of balances. They stand in for the balance of an item on a node that may have stopped at any
// moment of a test set, and has printed nothing.

// balanceRange is the lowest and the highest balance that an item may have. Records store it in this form.
type balanceRange = [2]int64

// The positions in a balanceRange.
const (
	lowest  = 0
	highest = 1
)

// exactly returns the range that has only one balance.
func exactly(balance int64) balanceRange { return balanceRange{balance, balance} }

// isExact reports whether a range has only one balance.
func isExact(r balanceRange) bool { return r[lowest] == r[highest] }

// rangeIncludes reports whether a range includes a balance.
func rangeIncludes(r balanceRange, balance int64) bool {
	return r[lowest] <= balance && balance <= r[highest]
}

// rangeCovering returns the smallest range that includes two ranges.
func rangeCovering(a, b balanceRange) balanceRange {
	return balanceRange{min(a[lowest], b[lowest]), max(a[highest], b[highest])}
}

// The two sides of a transfer, as positions in witness.Transfer.MayBePreparedBy.
const (
	senderSide   = 0
	receiverSide = 1
)

// mayShowInBalance reports whether one side of a transfer can be in a balance at some moment, if only as prepared.
func mayShowInBalance(transfer *witness.Transfer, side int) bool {
	return transfer.Required != witness.LeaveOut || transfer.MayBePreparedBy[side]
}

// reachableBalances returns the range of balances that each item of a problem's transfers can have at any moment. An
// item that starts with 10, may pay 3 and may receive 5 has the range 7 to 15.
func reachableBalances(problem *witness.Problem) map[int64]balanceRange {
	ranges := map[int64]balanceRange{}
	for i := range problem.Transfers {
		transfer := &problem.Transfers[i]
		for side, item := range [...]int64{transfer.From, transfer.To} {
			reach, seen := ranges[item]
			if !seen {
				reach = exactly(problem.Start(item))
			}

			switch {
			case !mayShowInBalance(transfer, side): // the range stays as it is
			case side == senderSide:
				reach[lowest] -= min(transfer.Amount, max(reach[lowest], 0)) // no debit overdraws
			default:
				reach[highest] += min(transfer.Amount, hugeBalance) // the cap prevents an overflow
			}
			ranges[item] = reach
		}
	}
	return ranges
}
