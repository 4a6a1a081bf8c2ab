package internal_test

import (
	"slices"
	"testing"

	"paxbank/internal/topology"
)

func TestSizesAddUpAllRangesOfACluster(t *testing.T) {
	bank := topology.Default()
	bank.Items.Ranges = []topology.Range{{First: 1, Last: 4}, {First: 5, Last: 5, Cluster: 2}, {First: 11, Last: 12}}
	if sizes := bank.ClusterSizes(); !slices.Equal(sizes, []int64{6, 0, 1}) || bank.ItemCount() != 7 {
		t.Errorf("%v, together %d", sizes, bank.ItemCount())
	}
}
