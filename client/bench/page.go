package bench

import (
	"bytes"
	"cmp"
	_ "embed" // of the template
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html/template"
	"io"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/HdrHistogram/hdrhistogram-go"

	"paxbank/client/bench/workload"
	"paxbank/client/report"
	"paxbank/client/support/textfmt"
	"paxbank/internal/viewer"
)

// PageFile is the page with the charts of a benchmark.
const PageFile = "report.html"

// IsLinked reports whether the page of a benchmark or of a sweep may link to a file, which is named by its path from there.
func IsLinked(name string) bool {
	linked := []string{PageFile, MarkdownFile, seriesFile, sweepCSVFile, sweepPlotFile}
	return strings.Count(name, "/") <= 1 && slices.Contains(linked, path.Base(name))
}

//go:embed page.html.tmpl
var pageSource string

var pageTemplate = template.Must(template.New("page").Funcs(template.FuncMap{
	"inWords": inWords,
	"linked":  func(text string) template.HTML { return report.LinkLogs("./", text) },
	"right":   func(header string) bool { return strings.HasPrefix(header, ">") },
	"title":   func(header string) string { return strings.TrimPrefix(header, ">") },
}).Parse(pageSource))

// page is the data of page.html.tmpl, for a benchmark or for a sweep.
type page struct {
	Headline, Subline string
	Verdict           string // with the thresholds
	Lead              string // follows the verdict
	Comparison        *section
	Tables            []section
	Remarks           []string
	Hang              string
	InSweep           bool
	Style             template.CSS

	// The charts of a benchmark.
	Script template.JS
	Source string // of the script, for the Content-Security-Policy
	Data   template.JS

	// The plot of a sweep, and the pages of its values.
	Plot   template.URL
	Values []pageLink
}

type pageLink struct{ Text, Path string }

// origin says when and by what a result was measured.
func (r *Result) origin() string {
	s := &r.Settings
	return r.Started.Format("2006-01-02 15:04 UTC") + textfmt.If(s.Version != "", "%s", " · paxbank "+s.Version) +
		textfmt.If(s.Commit != "", "%s", " · commit "+s.Commit)
}

// page writes the page of a sweep.
func (s *sweep) page(w io.Writer) error {
	var plot bytes.Buffer
	if err := s.plot(&plot); err != nil {
		return err
	}

	p := page{
		Headline: s.headline(),
		Verdict:  s.verdict(),
		Lead:     s.afterVerdict() + " · " + strings.Join(s.conditions(), " · ") + " · " + s.Points[0].Result.origin(),
		Tables:   s.sections(),
		Remarks:  sentences(s.remarks()),
		Hang:     s.hangs(),
		Style:    template.CSS(viewer.ChartsStyle),
		Source:   "'none'",
		Plot:     template.URL("data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString(plot.Bytes())),
	}
	for _, point := range s.Points {
		link := pageLink{Text: s.name(point), Path: s.dirOf(point) + "/" + PageFile}
		p.Values = append(p.Values, link)
	}
	return pageTemplate.Execute(w, &p)
}

// page writes one page without external resources. before is a benchmark to compare with,
// or nil.
func (r *Result) page(w io.Writer, before *Result) error {
	figures, cautions := r.figures(), r.cautionsInBrackets()
	p := page{
		Headline: textfmt.Capitalized(figures[0]),
		Subline:  cmp.Or(textfmt.Capitalized(strings.Join(figures[1:], ", ")), r.Advice),
		Verdict:  r.verdict(),
		Lead:     cautions + " · " + r.Settings.setting().String() + " · " + r.origin(),
		Tables:   append(r.sections(allStatistics), section{Title: "Settings", Header: settingsHeader, Rows: r.Settings.rows()}),
		Remarks:  sentences(r.remarks()),
		Hang:     r.lastFacts(),
		InSweep:  r.inSweep,
		Style:    template.CSS(viewer.ChartsStyle),
		Script:   template.JS(viewer.ChartsScript),
		Source:   viewer.SourceOf(viewer.ChartsScript),
	}
	charts := viewer.Charts{Loads: []viewer.Load{r.charts("now", true)}}
	if before != nil {
		p.Comparison = new((&comparison{before, r}).section())
		charts.Loads = append(charts.Loads, before.charts("before", before.fullLoad().comparable(r.fullLoad())))
	}
	data, err := json.Marshal(charts)
	if err != nil {
		return err
	}
	p.Data = template.JS(data)
	return pageTemplate.Execute(w, &p)
}

// charts returns what the page draws of a benchmark.
func (r *Result) charts(name string, withLatencies bool) viewer.Load {
	l := viewer.Load{Name: name, Shown: r.shown()}
	for i, run := range r.Runs {
		s := run.chart(r.Settings.ClusterIDs)
		s.Name = fmt.Sprintf("run %d", i+1) + textfmt.If(run.Verdict != Pass, "%s", ", "+inWords(run.Verdict))
		if !withLatencies {
			s.Percentiles, s.Distribution = []viewer.Percentile{}, []viewer.Distribution{}
		}
		l.Runs = append(l.Runs, s)
	}
	return l
}

// chart returns what the page draws of a run. Results of earlier releases have no clusterIDs.
func (r *Run) chart(clusterIDs []string) viewer.Series {
	s := viewer.Series{End: r.Seconds, Faults: r.outages(), Moving: r.moving(), Distribution: r.distribution(),
		Times: []float64{}, Committed: []float64{}, Others: []float64{}, Leaders: []viewer.Span{}}
	for _, p := range append(slices.Clip(allPercentiles), statMax) {
		s.Percentiles = append(s.Percentiles, viewer.Percentile{Name: p.name})
	}
	led := map[int]int{} // by cluster: position in s.Leaders
	for _, v := range r.series {
		length := v.To - v.From
		if length <= 0 {
			continue
		}
		perSecond := func(n int64) float64 { return math.Round(float64(n) / length) }
		s.Times = append(s.Times, math.Round((v.From+v.To)*500)/1000)
		s.Committed = append(s.Committed, perSecond(v.Committed))
		s.Others = append(s.Others, perSecond(v.Aborted+v.InsufficientFunds+v.Unavailable+v.Invalid+v.Unknown))
		for i, p := range []*float64{v.P50, v.P90, v.P95, v.P99, v.P99_9, v.Max} {
			s.Percentiles[i].Values = append(s.Percentiles[i].Values, p)
		}
		for c, node := range v.Leaders {
			if node == nobody {
				delete(led, c) // the same node may go on later
				continue
			}
			if at, ok := led[c]; ok && s.Leaders[at].Node == node {
				s.Leaders[at].To = v.To
			} else {
				led[c] = len(s.Leaders)
				s.Leaders = append(s.Leaders, viewer.Span{Cluster: clusterName(clusterIDs, c), Node: node, From: v.From, To: v.To})
			}
		}
	}
	if len(r.series) > 0 {
		s.Warmup = r.series[0].From
	}
	return s
}

func clusterName(ids []string, position int) string {
	if position < len(ids) {
		return ids[position]
	}
	return fmt.Sprintf("cluster %d", position+1)
}

// outages returns the times in which nodes had failed.
func (r *Run) outages() []viewer.Span {
	all, down := []viewer.Span{}, map[string]int{}
	for _, f := range r.Faults {
		if f.What == "fail" {
			down[f.Node] = len(all)
			all = append(all, viewer.Span{Node: f.Node, From: f.AtSeconds, To: r.Seconds})
		} else if at, ok := down[f.Node]; ok {
			all[at].To = f.AtSeconds
		}
	}
	return all
}

// moving returns the time in which items moved.
func (r *Run) moving() []viewer.Span {
	if m := r.Resharding; m != nil {
		return []viewer.Span{{From: m.AtSeconds, To: m.UntilSeconds}}
	}
	return []viewer.Span{}
}

// distribution returns the latencies of all kinds of operations, and of all together if
// there are several.
func (r *Run) distribution() []viewer.Distribution {
	all := []viewer.Distribution{}
	add := func(kind string, h *hdrhistogram.Histogram) {
		d := viewer.Distribution{Kind: kind}
		// Equal steps on an axis on which 90, 99 and 99.9 % have the same distance.
		for nines := 0.0; supported(h.TotalCount(), 100-100*math.Pow(10, -nines)); nines += 1. / 24 {
			p := 100 - 100*math.Pow(10, -nines)
			d.Points = append(d.Points, [2]float64{math.Round(p*1e6) / 1e6, float64(h.ValueAtPercentile(p))})
		}
		if len(d.Points) > 1 {
			all = append(all, d)
		}
	}
	add("all", r.record.joint())
	for k, h := range r.record.latency {
		if h.TotalCount() > 0 && h.TotalCount() < r.record.joint().TotalCount() {
			add(kindLabels[workload.KindNames[k]], h)
		}
	}
	return all
}
