package topology

import "go.yaml.in/yaml/v4"

// restoredBalances replaces the balances by those of a backup. It refuses a backup with which the bank would lose or
// gain money.
func (p yamlFile) restoredBalances(t *Topology, n *yaml.Node) error {
	total := t.Total()

	t.Balances = nil
	if n.Tag != "!!null" {
		if err := p.balances(t, n); err != nil {
			return err
		}
	}

	restored := make([]int64, len(t.Clusters))
	for item := range t.Balances {
		cluster, _ := t.Items.Cluster(item)
		restored[cluster]++
	}
	for i, items := range t.ClusterSizes() {
		if restored[i] < items {
			const format = "the backup is incomplete: restored_balances has %d of the %d items of cluster %s"
			return p.errorf(n.Line, format, restored[i], items, t.Clusters[i].ID)
		}
	}

	if t.Total() != total {
		const format = "restored_balances add up to %d, but the bank has %d in all; " +
			"were transfers made between the backups of its clusters?"
		return p.errorf(n.Line, format, t.Total(), total)
	}
	return nil
}
