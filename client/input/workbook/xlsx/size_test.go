package xlsx

import (
	"runtime"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"paxbank/client/input/workbook"
	"paxbank/internal/testenv"
)

func TestARepeatedTextIsRefusedBeforeItIsUnfolded(t *testing.T) {
	testenv.Long(t)
	f, text := excelize.NewFile(), strings.Repeat("(1, 2, 1);", 3000)
	for column := range 3000 { // one row, since the library reads a row at once
		at, _ := excelize.CoordinatesToCellName(column+1, 1)
		if err := f.SetCellStr("Sheet1", at, text); err != nil {
			t.Fatal(err)
		}
	}
	data, err := f.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	book, err := open(data.Bytes())
	if err != nil {
		t.Fatal(err)
	}

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err = book.Sheet("Sheet1", false)
	runtime.ReadMemStats(&after)
	if err == nil || err.Error() != "sheet Sheet1 has more than 64 MiB of text" {
		t.Errorf("error: %v", err)
	}
	if used := after.TotalAlloc - before.TotalAlloc; used > workbook.MaxUnpacked {
		t.Errorf("the refusal took %d bytes", used)
	}
}
