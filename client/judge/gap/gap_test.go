package gap

import (
	"strings"
	"testing"
)

func TestStudentsGetNoAdviceForStaff(t *testing.T) {
	for kind, text := range gapTexts {
		full := kind.Count(2)
		short := full.ForStudents().Remedy
		if short == "" || !strings.Contains(full.Remedy, text.staff) || text.staff != "" && strings.Contains(short, text.staff) {
			t.Errorf("%s: %q for staff, %q for students", kind, full.Remedy, short)
		}
	}
}
