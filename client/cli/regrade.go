package cli

import (
	"errors"
	"strings"

	"paxbank/client/harness/regrade"
	"paxbank/client/judge/result"
)

// regradeCommand is `client regrade`.
type regradeCommand struct {
	Runs     []string `arg:"" name:"run_dir" placeholder:"RUN_DIR" help:"Run directories, such as results/course/latest."`
	Expected string   `placeholder:"FILE" help:"Expected file to check against (default: the copy in the run directory)."`
	Write    bool     `help:"Store the new verdict in the run directory; old versions are kept as summary.1.json and so on."`
	JSON     bool     `name:"json" help:"Print the comparison as JSON."`
}

func (c *regradeCommand) run(d *cli) (int, error) {
	limitGarbageOfStored(c.Runs)

	var runs []*regrade.Regrade
	var errs []error
	for _, dir := range c.Runs {
		r, err := regrade.Open(dir, c.Expected)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		runs = append(runs, r)
	}
	if len(errs) > 0 {
		return result.ExitUsage, &exitError{result.ExitUsage, errors.Join(errs...)}
	}
	code := result.ExitPass
	for _, r := range runs {
		d.noteEach(r.Notes...)
		code = maxSeverity(code, r.ExitCode())
	}
	show := regrade.Print
	if c.JSON {
		show = regrade.PrintJSON
	}
	if err := show(d.stdout, runs); err != nil {
		return result.ExitInternal, err
	}
	if c.Write {
		for _, r := range runs {
			kept, err := r.Write()
			if len(kept) > 0 {
				d.note("%s: old versions kept as: %s", r.Dir, strings.Join(kept, ", "))
			}
			if err != nil {
				return result.ExitInternal, err
			}
		}
	}
	return code, nil
}
