package expectfile

import (
	"math"
	"slices"
)

// assign gives each of some rows of a matrix a column of its own, so that the sum of their weights is greatest. There
// must be at least as many columns as rows. It is the Hungarian method: each new row takes the cheapest chain of
// displacements that ends in a free column.
func assign(rows, columns int, weight func(row, column int) int64) (columnOf []int) {
	const none = -1
	start := columns // a further column holds the new row
	rowOf := slices.Repeat([]int{none}, columns+1)
	rowPrice, columnPrice := make([]int64, rows), make([]int64, columns+1)

	for row := range rows {
		rowOf[start] = row
		slack := slices.Repeat([]int64{math.MaxInt64}, columns+1)
		previous, reached := make([]int, columns+1), make([]bool, columns+1)

		at := start
		for rowOf[at] != none {
			reached[at] = true
			next := none
			for column := range columns {
				if reached[column] {
					continue
				}
				if cost := -weight(rowOf[at], column) - rowPrice[rowOf[at]] - columnPrice[column]; cost < slack[column] {
					slack[column], previous[column] = cost, at
				}
				// Among equals, a free column ends the search at once.
				if next == none || slack[column] < slack[next] || slack[column] == slack[next] && rowOf[column] == none {
					next = column
				}
			}

			step := slack[next]
			for column := range reached {
				if reached[column] {
					rowPrice[rowOf[column]] += step
					columnPrice[column] -= step
				} else {
					slack[column] -= step
				}
			}
			at = next
		}

		for ; at != start; at = previous[at] {
			rowOf[at] = rowOf[previous[at]]
		}
	}

	columnOf = make([]int, rows)
	for column, row := range rowOf[:columns] {
		if row != none {
			columnOf[row] = column
		}
	}
	return columnOf
}
