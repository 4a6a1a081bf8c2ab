package grade

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"paxbank/client/grade/reference"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
)

// withhold keeps from submissions what they could copy a solution from: the reference server, its
// source, and the other submissions. Where that fails it refuses to grade, or warns if the user has
// accepted a weaker sandbox.
func (g *grader) withhold() error {
	if g.Sandbox == sandbox.None {
		return nil
	}
	policy, servers := g.policy(), reference.Servers()
	var problems []string
	for _, private := range []struct {
		what  string
		paths []string
	}{
		{"the submissions that lie in the same folder", g.classmates()},
		{"the source of the reference server", reference.Checkouts(append(servers, g.Suite.Path), policy.Shown())},
		{"the reference server", servers},
	} {
		for _, why := range policy.Withhold(private.paths...) {
			problems = append(problems, fmt.Sprintf("submissions could read %s: %s", private.what, why))
		}
	}
	g.withheld = policy.Withheld
	if len(problems) > 0 && g.Sandbox != sandbox.Permissions {
		return fmt.Errorf("nothing was started, because %s. Move them to a folder of their own, or add --sandbox permissions to grade all the same", strings.Join(problems, "; "))
	}
	for _, problem := range problems {
		g.Note("warning: %s", textfmt.OneLine(problem))
	}
	return nil
}

// classmates returns every submission that the class has seen, and the folders in which they lie:
// whatever lies beside a submission may be another one.
func (g *grader) classmates() (paths []string) {
	sources := g.storedSources()
	for _, entry := range append(textfmt.SortedKeys(g.collected), g.Submissions...) { // a shard has collected the others too
		for _, part := range g.handedIn(entry).Parts {
			sources = append(sources, part.Path)
		}
	}
	ofLinks := map[string]bool{}
	for _, source := range sources {
		paths = append(paths, source, filepath.Dir(source))
		if _, err := os.Readlink(source); err == nil {
			ofLinks[filepath.Dir(source)] = true
		}
	}
	// In a folder of links, the submissions are where the links lead.
	for folder := range ofLinks {
		entries, _ := os.ReadDir(folder) // what the grader cannot list, submissions cannot either
		for _, e := range entries {
			paths = append(paths, filepath.Join(folder, e.Name()))
		}
	}
	for _, source := range sources {
		if real, err := filepath.EvalSymlinks(source); err == nil && real != source {
			paths = append(paths, filepath.Dir(real))
		}
	}
	return paths
}
