package testset

import (
	"path/filepath"

	"paxbank/client/input/table"
	"paxbank/internal/topology"
)

// ScanExpected reads an expected file in order to bring it up to date. It calls visit for every row, with the cells
// of the row. stale says why the row no longer fits the test set, or is "". A predictable result may be missing or
// unreadable: such a row has no Conditions. Any other mistake in the file is an error. on is as in CheckExpected.
func (f *File) ScanExpected(name string, data []byte, on func(set int) *topology.Topology,
	visit func(e Expectation, cells []table.Cell, stale string)) (table.Layout, error) {
	scan := &expectedScan{}
	rows, _, err := readExpected(data, &diagnostics{file: filepath.Base(name), scan: scan})
	if err != nil {
		return table.Layout{}, err
	}

	x := f.index(rows, on)
	for i := range rows {
		_, stale := x.resolve(&rows[i])
		visit(rows[i], scan.cells[i], stale)
	}
	return scan.layout, nil
}

// expectedScan collects where the rows stand in the file.
type expectedScan struct {
	layout table.Layout
	cells  [][]table.Cell
}
