package report

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/gocarina/gocsv"

	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// file is a file of a results directory that is generated from a run and its verdicts.
type file struct {
	name  string
	write func(io.Writer) error
	// rendered: all information of this file is in other files too.
	rendered bool
}

// inMemory returns a job that renders f into memory, and the file that writes the result of that job. An error from
// rendering appears only then, so that it does not keep other files from being written.
func (f file) inMemory() (copied file, job func() error) {
	var content bytes.Buffer
	var renderErr error
	job = func() error {
		renderErr = f.write(&content)
		return nil
	}

	copied = f
	copied.write = func(w io.Writer) error {
		_, err := content.WriteTo(w)
		return cmp.Or(renderErr, err)
	}
	return copied, job
}

// Names of the files in a results directory that are rendered from a Grade.
const (
	GradescopeFile = "results.json"
	JUnitFile      = "junit.xml"
	MarkdownFile   = "report.md"
	HTMLFile       = "report.html"
)

// gradeFiles returns the files that are rendered from a grade.
func gradeFiles(g *Grade) []file {
	rendered := func(name string, write func(io.Writer, *Grade) error) file {
		return file{name, func(w io.Writer) error { return write(w, g) }, true}
	}
	return []file{rendered(GradescopeFile, Gradescope), rendered(JUnitFile, JUnit), rendered(MarkdownFile, Markdown), rendered(HTMLFile, HTML)}
}

// writeFiles renders and syncs the files at the same time, since the next set waits for them. So do the
// further jobs. The summary comes after them all, since it names the other files.
func writeFiles(dir string, list []file, jobs ...func() error) error {
	for _, f := range list {
		if f.name != SummaryFile {
			jobs = append(jobs, func() error { return writeAtomically(filepath.Join(dir, f.name), f.write) })
		}
	}
	errs, panics := make([]error, len(jobs)), make([]any, len(jobs))
	var wg sync.WaitGroup
	for i, job := range jobs {
		wg.Go(func() {
			defer func() { // for the caller, which has nodes to stop
				if v := recover(); v != nil {
					panics[i] = fmt.Sprintf("%v\n%s", v, debug.Stack())
				}
			}()
			errs[i] = job()
		})
	}
	wg.Wait()
	if v := cmp.Or(panics...); v != nil {
		panic(v)
	}
	i := slices.IndexFunc(list, func(f file) bool { return f.name == SummaryFile })
	if err := cmp.Or(errs...); err != nil || i < 0 {
		return err
	}
	return writeAtomically(filepath.Join(dir, SummaryFile), list[i].write)
}

// files returns all files of a results directory except the history. The summary is the last
// one, so that the files that it names exist when it is written.
func files(dir string, run *record.Run, verdicts []result.SetVerdict, g *Grade) []file {
	list := append(gradeFiles(g.ReadOutputFrom(dir)),
		file{name: "performance.csv", write: func(w io.Writer) error { return PerformanceCSV(w, run) }},
		file{name: "summary.txt", write: func(w io.Writer) error { return text(w, run, verdicts) }},
	)
	if largeSets(run.Sets) != nil {
		list = append(list,
			file{name: TransactionsFile, write: func(w io.Writer) error { return sideTransactions(w, run) }},
			file{name: LogFile, write: func(w io.Writer) error { return sideLog(w, run) }},
		)
	}
	return append(list, file{name: SummaryFile, write: func(w io.Writer) error { return JSON(w, run, verdicts) }})
}

func largeSets(sets []record.Set) (list []*record.Set) {
	for i := range sets {
		if large(&sets[i]) {
			list = append(list, &sets[i])
		}
	}
	return list
}

// JSON writes the content of summary.json.
func JSON(w io.Writer, run *record.Run, verdicts []result.SetVerdict) error {
	return textfmt.JSON(w, Summarize(run, verdicts))
}

// text writes summary.txt: the printed tables, without colour.
func text(w io.Writer, run *record.Run, verdicts []result.SetVerdict) error {
	p := &printer{w: w}
	p.printf("paxbank run of %s, %s\n", run.TestSet, run.Started.UTC().Format(time.RFC3339))
	if bank := run.Bank; bank != "" {
		p.printf("bank: %s\n", bank)
	}
	p.printf("setting: %s\n", run.Setting().String())
	if run.Version != "" {
		p.printf("version: %s\n", run.Version)
	}
	if run.Containment != "" {
		p.printf("containment: %s\n", run.Containment)
	}
	for i := range run.Sets {
		v := verdictAt(run, verdicts, i)
		p.call(func() error {
			return PrintSet(w, &run.Sets[i], &v, Options{Log: !large(&run.Sets[i]), Status: !large(&run.Sets[i]), Locks: true, AllItems: true})
		})
	}
	rv := judge.Total(run, verdicts)
	p.call(func() error { return PrintRun(w, run, &rv, Options{}) })
	return p.err
}

// perfRow is a row of performance.csv, for a set and a kind ("all", "intra", "cross", "read",
// "lock hold", "healthy", "failover"). Latencies are in microseconds.
type perfRow struct {
	Set           int     `csv:"set"`
	Kind          string  `csv:"kind"`
	Transactions  int     `csv:"transactions"`
	Committed     int     `csv:"committed"`
	WallMicros    int64   `csv:"wall_us"`
	ThroughputTPS string  `csv:"throughput_tps"`
	Mean          string  `csv:"mean_us"`
	P50           float64 `csv:"p50_us"`
	P95           float64 `csv:"p95_us"`
	P99           float64 `csv:"p99_us"`
	Max           float64 `csv:"max_us"`
	Unanswered    int     `csv:"unanswered"`
	MostlyWaiting bool    `csv:"mostly_waiting"`
	Reads         int     `csv:"reads"`
	Overlapped    bool    `csv:"overlapped"`
	Delay         string  `csv:"delay"` // if it was applied
	Setting       string  `csv:"setting"`
}

// PerformanceCSV writes performance.csv.
func PerformanceCSV(w io.Writer, run *record.Run) error {
	rows, measured := []perfRow{}, run.Setting().String()
	for i := range run.Sets {
		set := &run.Sets[i]
		p := performanceOf(*set)
		row := func(kind string, n, committed, reads int, tps string, l Latency) {
			rows = append(rows, perfRow{set.Set.Number, kind, n, committed, p.WallMicros, tps, fmt.Sprintf("%.1f", l.Mean), l.P50, l.P95, l.P99, l.Max, l.Unanswered, p.MostlyWaiting, reads, p.Overlapped, set.AppliedDelay(), measured})
		}
		row("all", p.Transactions, p.Committed, p.Reads, fmt.Sprintf("%.1f", p.ThroughputTPS), p.LatencyMicros)
		for _, kind := range kinds {
			if k, ok := p.ByKind[string(kind)]; ok {
				row(string(kind), k.Transactions, k.Committed, k.Reads, "", k.LatencyMicros)
			}
		}
		if p.LockHold.Count > 0 {
			row("lock hold", p.LockHold.Count, 0, 0, "", p.LockHold)
		}
		if p.Failover.Count > 0 {
			row("failover", p.Failover.Count, 0, 0, "", p.Failover)
		}
		if p.Healthy != nil {
			p = *p.Healthy // also for the time and the marks of its row
			row("healthy", p.Transactions, p.Committed, p.Reads, fmt.Sprintf("%.1f", p.ThroughputTPS), p.LatencyMicros)
		}
	}
	return gocsv.Marshal(rows, w)
}
