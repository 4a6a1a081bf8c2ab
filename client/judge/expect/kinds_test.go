package expect

import (
	"strings"
	"testing"

	"paxbank/client/input/rowkind"
	"paxbank/client/input/testset"
	"paxbank/client/judge/oracle"
	"paxbank/internal/topology"
)

func TestEveryKindOfRowIsJudged(t *testing.T) {
	file, err := testset.Parse("t.csv", []byte("1,\"(1, 2, 3)\"\n,(1)\n"))
	if err != nil {
		t.Fatal(err)
	}
	predicted, err := oracle.Expect(&file.Sets[0], topology.Default(), oracle.Options{})
	if err != nil {
		t.Fatal(err)
	}

	for _, kind := range rowkind.All {
		how := judgings[kind.Name]
		if how.onNodes == nil {
			t.Errorf("%s needs an entry with onNodes in judgings", kind.Name)
		}
		hasPrediction := strings.Contains(predicted.CSV(false), ","+kind.Name+",")
		if isPredicted := kind.Origin == rowkind.Predicted; isPredicted != hasPrediction {
			t.Errorf("%s: a kind is Predicted exactly if package oracle writes rows of it", kind.Name)
		}
		if hasPrediction && (how.impossible == nil || how.uncertain == nil || how.otherLeaders == nil || how.timeout == nil) {
			t.Errorf("%s is predicted, so it needs impossible, uncertain, otherLeaders and timeout", kind.Name)
		}
	}
	if len(judgings) != len(rowkind.All) {
		t.Errorf("%d kinds are judged, but rowkind.All has %d", len(judgings), len(rowkind.All))
	}
}
