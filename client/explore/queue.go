package explore

import (
	"fmt"
	"slices"

	"paxbank/client/explore/schedule"
)

// historiesPerSchedule gives random sets most of the time, since each disturbs up to three clusters at once.
const historiesPerSchedule = 3

// next returns schedules of the list and histories in turns, as long as any are left. A bank asks only when it is free.
// So the sets begin in their order, however many banks run, and none waits behind a set that takes long.
func (x *exploration) next() (s schedule.Schedule, ok bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	endless := x.Schedules == 0 && x.Histories == 0
	mayList := endless && len(x.points) > 0 || x.listed < x.Schedules
	mayDraw := endless || x.drawn < x.Histories
	historyDue := x.drawn < historiesPerSchedule*(x.listed+1)
	switch {
	case mayDraw && (historyDue || !mayList):
		x.drawn++
		return x.draw(x.drawn - 1), true
	case mayList:
		x.listed++
		return x.generator.Next(), true
	}
	return s, false
}

// first is next for a bank that is about to start. Only such a bank gets a set that was given back.
func (x *exploration) first() (s schedule.Schedule, ok bool) {
	x.mu.Lock()
	if len(x.returned) == 0 {
		x.mu.Unlock()
		return x.next()
	}
	defer x.mu.Unlock()
	s, x.returned = x.returned[0], x.returned[1:]
	return s, true
}

// giveBack lets sets without a verdict begin the next batches.
func (x *exploration) giveBack(sets []schedule.Schedule) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.returned = slices.Concat(sets, x.returned)
}

func (x *exploration) nameBatch() string {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.batches++
	return fmt.Sprintf("batch-%d", x.batches)
}
