package score

import "testing"

func TestDecide(t *testing.T) {
	// The ruling on lost points for the gravest fault: if nothing has run, and if the programs have.
	want := map[FaultKind][2]Ruling{
		"": {Stands, Stands}, Remark: {StandsWithNote, StandsWithNote}, Doubt: {NeedsLook, StandsWithNote}, Obstacle: {NeedsLook, NeedsLook},
		Temporary: {Retry, Retry}, Shortage: {Void, Retry}, Breakdown: {Void, Void},
	}
	kinds := []FaultKind{Remark, Doubt, Obstacle, Temporary, Shortage, Breakdown}
	for subset := range 1 << len(kinds) {
		var faults []Fault
		var gravest FaultKind
		for i, kind := range kinds {
			if subset>>i&1 == 1 {
				faults, gravest = append(faults, Fault{Kind: kind}), kind
			}
		}
		for i, ran := range []bool{false, true} {
			if got, fault := Decide(Outcome{Ran: ran, Faults: faults}); got != want[gravest][i] || fault.Kind != gravest {
				t.Errorf("%v, ran %t: ruling %d for %q", faults, ran, got, fault.Kind)
			}
			full, _ := Decide(Outcome{FullPoints: true, Ran: ran, Faults: faults})
			own, _ := Decide(Outcome{OwnFault: true, Ran: ran, Faults: faults})
			if full != Stands || own != Stands {
				t.Errorf("%v: ruling %d for full points, %d for an own fault", faults, full, own)
			}
		}
	}
}
