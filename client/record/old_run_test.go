package record

import "testing"

func TestAnOldRunGetsItsSettingFromItsCommandLine(t *testing.T) {
	for name, c := range map[string]struct {
		run  Run
		bank string
		tls  bool
	}{
		"only a command": {Run{NodeCmd: "./node"}, "./node", false},
		"flags":          {Run{Bank: "server", Args: []string{"run", "--early-release", "--tls=keys"}}, "server --early-release", true},
		"switched off":   {Run{Bank: "server", Args: []string{"run", "--early-release=false"}}, "server", false},
		"a new run":      {Run{Bank: "server", Args: []string{"run", "--tls=keys"}, Parts: map[string]string{}}, "server", false},
	} {
		deriveSetting(&c.run)
		if c.run.Bank != c.bank || c.run.TLS != c.tls {
			t.Errorf("%s: bank %q, TLS %t", name, c.run.Bank, c.run.TLS)
		}
	}
}
