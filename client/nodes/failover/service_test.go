package failover

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func executed(sent, end time.Duration) Request { return Request{Sent: sent, End: end, Executed: true} }

func TestAFailoverLastsUntilARequestIsExecuted(t *testing.T) {
	type story = []func(*Log)
	change := func(cluster int, state State, at time.Duration) func(*Log) {
		return func(l *Log) { l.Change(cluster, state, at, 1) }
	}
	says := func(node string, ready bool, at time.Duration) func(*Log) {
		return func(l *Log) { l.NoteStatus(0, node, ready, at, at) }
	}
	leaves := func(asked, left time.Duration) func(*Log) { return func(l *Log) { l.Unserved(0, "n1", asked, left) } }
	fail, claim := change(0, State{PossibleLeaders: followers}, 10), says("n2", true, 30)
	freeze := change(0, State{PossibleLeaders: followers, Suspended: true}, 10)
	standIn := func(l *Log) { l.StandIn(0, 29) }
	nudge := func(l *Log) { l.NotePrompt(0, 11, 60) }
	across := Request{To: 1, Sent: 11, End: 90}
	for name, c := range map[string]struct {
		story    story
		requests []Request
		want     string
	}{
		"an empty claim":                    {story{fail, claim}, []Request{executed(11, 90)}, "80"},
		"a commit before the next poll":     {story{fail, claim}, []Request{executed(11, 25)}, "15"},
		"a last answer of the lost leader":  {story{fail, claim}, []Request{executed(9, 11)}, "20"},
		"a request that paxbank holds back": {story{fail, claim}, []Request{executed(500, 502)}, "22"},
		"a nudge waits in its place":        {story{fail, claim, nudge}, []Request{executed(60, 90)}, "80"},
		"a refusal":                         {story{fail, claim}, []Request{{Sent: 11, End: 90}}, ">80"},
		"a refusal, then a commit":          {story{fail, claim}, []Request{{Sent: 11, End: 60}, executed(60, 90)}, "80"},
		"an excused request":                {story{fail, claim}, []Request{{Sent: 11, End: 90, Excused: true}}, "20"},
		"the other cluster is down":         {story{change(1, State{}, 0), fail, claim}, []Request{across}, "20"},
		"a wait at the lost leader":         {story{fail, claim, leaves(11, 88)}, []Request{executed(11, 90)}, "22"},
		"the majority is lost":              {story{fail, claim, change(0, State{}, 50)}, []Request{executed(11, 90)}, ">40"},
		"a second claim":                    {story{fail, claim, says("n2", false, 40), says("n3", true, 1e9)}, []Request{executed(11, 1e9+10)}, "1000000000"},
		"an election on request":            {story{fail, standIn, claim}, []Request{executed(500, 540)}, "41"},
		"no request for it":                 {story{fail, standIn, claim}, nil, ""},
		"a frozen leader is replaced":       {story{freeze, claim}, nil, "20"},
		"a frozen leader goes on":           {story{freeze, change(0, State{PossibleLeaders: all}, 20), says("n1", true, 21)}, nil, ">11"},
		"a leader steps down":               {story{leaves(11, 12), says("n1", false, 13), says("n1", true, 80)}, []Request{executed(11, 90)}, "79"},
		"a leader serves on after a cut": {
			story{change(0, State{PossibleLeaders: all, BehindOneWayCut: all[:1]}, 10), says("n1", false, 20), claim},
			[]Request{{Sent: 11, End: 15, Executed: true, Node: "n1"}, executed(15, 90)}, "75",
		},
		"and serves before the next poll": {story{leaves(11, 12), says("n1", false, 13)}, []Request{executed(10, 90), executed(90, 99)}, "79"},
		"no money in the other cluster":   {story{fail, claim}, []Request{{From: 1, Sent: 11, End: 12, Executed: true, Unfunded: true}}, "20"},
		"a read at the lost leader":       {story{fail, claim}, []Request{{Sent: 11, End: 12, Executed: true, Node: "n1"}}, "20"},
		"a leader refuses, and stays":     {story{leaves(11, 12), says("n1", true, 13)}, []Request{executed(11, 90)}, ""},
		"an idle leader steps down":       {story{says("n1", false, 10), says("n2", true, 1e9+10)}, nil, "1000000000"},
		"a former leader has not noticed": {story{claim, says("n2", false, 40)}, nil, ""},
	} {
		l := led()
		for _, event := range c.story {
			event(l)
		}
		var got []string
		for _, span := range l.TakeService(c.requests).Failovers {
			got = append(got, fmt.Sprint(map[bool]string{true: ">"}[span.Unfinished], int64(span.Took())))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestHealthyIsOutsideOfAllOutages(t *testing.T) {
	l := led()
	l.Unserved(0, "n1", 11, 12)
	l.NoteStatus(0, "n1", false, 13, 14)
	l.NoteStatus(0, "n2", true, 29, 30)
	l.Change(0, State{}, 100, 1)
	requests := []Request{executed(6, 10), executed(10, 90), executed(40, 95), executed(90, 99), {From: 1, Sent: 101, End: 101}, {From: 1, To: 1, End: 200}}
	service := l.TakeService(requests)
	for i, want := range []bool{true, false, false, true, false, true} {
		if service.Healthy(&requests[i]) != want {
			t.Errorf("%+v is healthy: %t", requests[i], !want)
		}
	}
	if l.TakeService(nil).Healthy(&Request{Sent: 300, End: 301}) {
		t.Error("a cluster without a majority serves in the next set")
	}
}
