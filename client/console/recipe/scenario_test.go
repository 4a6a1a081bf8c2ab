package recipe

import (
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestSearches(t *testing.T) {
	for _, scenario := range strings.Split(testenv.ReadFile(t, "testdata/searches.txt"), "\n== ")[1:] {
		sections := strings.Split(scenario, "\n-- ")
		project := files{}
		for _, section := range sections[1 : len(sections)-1] {
			name, text, _ := strings.Cut(section+"\n", "\n")
			project[name] = text
		}
		steps := strings.Split(strings.TrimSpace(sections[len(sections)-1]), "\n")[1:]
		t.Run(sections[0], func(t *testing.T) { follow(t, project.project().Search(), steps) })
	}
}

// follow holds a search against the lines of its scenario.
func follow(t *testing.T, s *Search, steps []string) {
	want := map[string]string{}
	for _, line := range steps {
		key, value, _ := strings.Cut(line, " ")
		switch value = strings.TrimSpace(value); key {
		case ">":
			r, _ := s.Next()
			got := commandsOf(r)
			for part := range got {
				if got[part] != want[part] {
					t.Fatalf("before %q, the %s is\n%s\nwant\n%s", line, part, got[part], want[part])
				}
			}
			if part, output, fails := strings.Cut(value, ": "); fails {
				s.Failed(Failure{Step: slices.Index(r.Starts(), got[part]), Output: output})
			}
		case "obstacle":
			if _, failure := s.Obstacle(); failure.Output != value {
				t.Errorf("the obstacle is %q", failure.Output)
			}
		default:
			want[key] = value
		}
	}
}

func commandsOf(r Recipe) map[string]string {
	return map[string]string{
		"build": r.Build, "process": strings.Join(r.Processes, "; "), "servers": r.Servers, "client": r.Start, "testset": r.TestSet,
	}
}
