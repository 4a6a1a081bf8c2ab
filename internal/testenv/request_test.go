package testenv

import "testing"

func TestWhatARequestIncludes(t *testing.T) {
	for _, c := range []struct {
		request
		system, long bool
	}{
		{request{}, false, false},
		{request{tags: []string{"other"}}, false, false},
		{request{tags: []string{"other", "system"}}, true, false},
		{request{tags: []string{"long"}}, true, true},
		{request{named: true}, true, true},
		{request{named: true, short: true}, false, false},
	} {
		if system, long := c.includes(systemTag), c.includes(longTag); system != c.system || long != c.long {
			t.Errorf("%+v includes system tests: %t, long ones: %t", c.request, system, long)
		}
	}
}
