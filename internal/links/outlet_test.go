package links

import "testing"

func TestAnswerToAPingStaysBehindABacklog(t *testing.T) {
	o, answer := newOutlet(nil), &frame{kind: framePing, flags: flagAck}
	if !o.overtakes(answer) {
		t.Error("it waits although nothing is held")
	}
	o.held = []heldFrame{{frame: frame{kind: frameData}}}
	if o.overtakes(answer) || !o.overtakes(&frame{kind: framePing}) {
		t.Error("want pings to overtake delayed data, and not their answers")
	}
	if o.gate.Store(&gate{}); !o.overtakes(answer) {
		t.Error("it waits for the end of a hold")
	}
}
