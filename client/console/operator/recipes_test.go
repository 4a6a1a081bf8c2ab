package operator

import (
	"errors"
	"os/exec"
	"strings"
	"testing"

	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

// recipe returns the first YAML block below a heading of the page on consoles.
func recipe(t *testing.T, heading string) string {
	_, text, _ := strings.Cut(testenv.ReadFile(t, "../../../docs/reference/consoles.md"), "### "+heading)
	_, text, _ = strings.Cut(text, "```yaml\n")
	text, _, _ = strings.Cut(text, "```")
	return text
}

func TestDatabaseOfTheManualIsFreshAtEveryStart(t *testing.T) {
	t.Parallel()
	testenv.Long(t)
	if _, err := exec.LookPath("/usr/sbin/mariadbd"); err != nil {
		testenv.Optional(t, "MariaDB is not installed")
	}
	testenv.Need(t, "mariadb")
	o := inProject(t, recipe(t, "A database")+"start: sh client.sh\nprompt: created\n", map[string]string{
		"client.sh": "mariadb --no-defaults -h 127.0.0.1 -u any -pany bank -e 'CREATE TABLE a (b INT)' && echo created && read x",
	})
	if o.Sandbox.Mode = sandbox.Required; o.Sandbox.Check(true) != nil {
		testenv.Unsupported(t, "it needs a sandbox with its own network")
	}
	for range 2 {
		s, err := Start(t.Context(), o)
		if s != nil {
			err = errors.Join(err, s.Close())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}
