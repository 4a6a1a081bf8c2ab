package transcript

import (
	"slices"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

func TestEqualTransfersShareTheirLastLine(t *testing.T) {
	file, err := testset.Parse("t.csv", []byte("1,\"(5, 6, 1)\"\n,\"(1, 2, 3)\"\n,\"(1, 2, 3)\"\n"))
	if err != nil {
		t.Fatal(err)
	}
	output := []Part{{Line: 1, Text: "(5, 6, 1) committed\n(1, 2, 3) committed\n(1, 2, 3) timeout\n"}}
	want := []record.Said{{Command: 1, Line: 3, Text: "(1, 2, 3) timeout"}}
	if _, got := saidOfAll(output, &file.Sets[0], (&Console{}).names(topology.Default())); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
