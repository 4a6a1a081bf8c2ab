package setting

import (
	"reflect"
	"strings"
	"testing"
)

func TestEveryPartIsNamedAndCompared(t *testing.T) {
	plain := Description{Bank: DescribeBank(1, 5, 300, 10)}
	if got := plain.String(); got != "5 nodes in 1 cluster, 300 items with a balance of 10" || plain.Differences(plain) != nil {
		t.Errorf("%q, which differs from itself in %q", got, plain.Differences(plain))
	}
	for field := range reflect.TypeFor[Description]().Fields() {
		if field.Name == "Details" {
			continue
		}
		other := plain
		reflect.ValueOf(&other).Elem().FieldByIndex(field.Index).SetString("100%d")
		different := plain.Differences(other)
		if len(different) != 1 || !strings.HasPrefix(different[0], strings.ToLower(field.Name)) || !strings.Contains(other.String(), "100%d") {
			t.Errorf("another %s: %q differs in %q", field.Name, other, different)
		}
	}
}

func TestDetailsOfEitherSideAreCompared(t *testing.T) {
	a := Description{Program: DescribeProgram("server", false), Details: map[string]string{"tls": "yes", "seed": "1"}}
	b := Description{Program: DescribeProgram(DescribeProgram("server", true), true), Details: map[string]string{"deadline": "2s", "seed": "1"}}
	want := "program: server → server --early-release; deadline: none → 2s; tls: yes → none"
	if got := strings.Join(a.Differences(b), "; "); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
