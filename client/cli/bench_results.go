package cli

import (
	"path/filepath"
	"time"

	"paxbank/client/bench"
	"paxbank/client/harness"
	"paxbank/client/judge/result"
)

// As with run, latest is the result of the last command, however that has ended.

// folder returns the one in the results that has the runs of this kind of benchmark.
func (c *benchCommand) folder() string {
	switch {
	case len(c.Compare) == 2:
		return "compare"
	case c.Serve:
		return "serve"
	case c.Preset == "cost": // --compare cannot use its result
		return "cost"
	}
	return "bench"
}

// makeDir makes the directory of the results, with a junit.xml that does not pass. So latest is not an earlier pass
// even if this process is killed.
func (c *benchCommand) makeDir() (err error) {
	if c.dir, err = harness.RunDir(c.Results, c.folder(), time.Now()); err != nil {
		return usage("%w", err)
	}
	if c.Serve {
		return nil
	}
	return bench.StoreUnmeasured(c.dir, "the benchmark has not come to its end")
}

// storeFailure records the error that has left the command without a result. The command ends with that error, so
// further ones are not reported.
func (c *benchCommand) storeFailure(cause error) {
	if c.Serve {
		return
	}
	if c.dir == "" && exists(filepath.Join(c.Results, c.folder())) { // else there is no earlier result to replace
		_ = c.makeDir()
	}
	if c.dir != "" && !exists(filepath.Join(c.dir, bench.PageFile)) {
		_ = bench.StoreUnmeasured(c.dir, harness.Unplaced([]string{cause.Error()})[0])
	}
}

// passOverUnmeasured lets the earlier benchmark be the last one with a result, if latest has none. The later of two
// stored benchmarks is never replaced, since it is the one that is judged.
func (c *benchCommand) passOverUnmeasured(d *cli) {
	if len(c.Compare) == 0 {
		return
	}
	given := c.Compare[0]
	isLatest := filepath.Base(given) == harness.LatestRun(filepath.Dir(given)) || filepath.Base(given) == harness.Latest
	if !isLatest || !bench.Unmeasured(given) {
		return
	}
	if last := harness.LastRunWith(given, "bench.json"); last != "" {
		d.note("%s has no result, so the comparison is with %s", given, last)
		c.Compare[0] = last
	}
}

// compareStored compares two benchmarks, and leaves their directories as they are.
func (c *benchCommand) compareStored(d *cli, before, now *bench.Result) (int, error) {
	if c.JSON {
		d.note("--json is ignored: a comparison is only text. Each directory has its figures in bench.json")
	}
	if err := c.makeDir(); err != nil {
		return result.ExitUsage, err
	}
	code, err := bench.Compare(fitting{d.stdout}, c.dir, before, now, c.Threshold...)
	if err != nil {
		return code, &exitError{code, err}
	}
	d.note("Report: %s", harness.Shown(filepath.Join(c.dir, bench.PageFile)))
	return code, nil
}
