package score

import "testing"

func TestDecide(t *testing.T) {
	// The ruling on lost points for the gravest disruption: if nothing has run, and if the programs have.
	want := map[DisruptionKind][2]Ruling{
		"": {Stands, Stands}, Remark: {StandsWithNote, StandsWithNote}, Doubt: {NeedsLook, StandsWithNote}, Obstacle: {NeedsLook, NeedsLook},
		Temporary: {Retry, Retry}, Shortage: {Void, Retry}, Breakdown: {Void, Void},
	}
	kinds := []DisruptionKind{Remark, Doubt, Obstacle, Temporary, Shortage, Breakdown}
	for subset := range 1 << len(kinds) {
		var disruptions []Disruption
		var gravest DisruptionKind
		for i, kind := range kinds {
			if subset>>i&1 == 1 {
				disruptions, gravest = append(disruptions, Disruption{Kind: kind}), kind
			}
		}
		for i, ran := range []bool{false, true} {
			if got, disruption := Decide(Outcome{Ran: ran, Disruptions: disruptions}); got != want[gravest][i] || disruption.Kind != gravest {
				t.Errorf("%v, ran %t: ruling %d for %q", disruptions, ran, got, disruption.Kind)
			}
			full, _ := Decide(Outcome{FullPoints: true, Ran: ran, Disruptions: disruptions})
			own, _ := Decide(Outcome{FailsByItself: true, Ran: ran, Disruptions: disruptions})
			if full != Stands || own != Stands {
				t.Errorf("%v: ruling %d for full points, %d for an own fault", disruptions, full, own)
			}
		}
	}
}
