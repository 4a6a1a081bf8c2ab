package input_test

import (
	"fmt"
	"testing"

	"paxbank/client/input/course"
	"paxbank/client/input/plan"
	"paxbank/internal/testenv"
)

func TestBlankChoosesAsReadDoes(t *testing.T) {
	t.Chdir(t.TempDir())
	testenv.WriteFiles(t, ".", map[string]string{
		"t.csv":        "1,\"(1, 2, 3)\"\n",
		"bank.yaml":    "clusters: [{nodes: [n1, n2, n3], first_item: 1, last_item: 50}]\n",
		".course.yaml": "bank: {clusters: 7}", // it is beside no test set
	})
	chosen := func(p *plan.Plan, err error) string {
		if err != nil {
			return err.Error()
		}
		return fmt.Sprint(p.Sets[0].Topology.Hash(), p.Course, p.Rules, p.Semantics)
	}
	choices := []func(*plan.Options){
		func(o *plan.Options) { o.Course = "{bank: {clusters: 2}, semantics: course}" },
		func(o *plan.Options) { o.Default = "{bank: {clusters: 4}}" },
		func(o *plan.Options) { o.Topology = []string{"bank.yaml"} },
		func(o *plan.Options) { o.Items = new(int64(40)) },
	}
	for subset := range 1 << len(choices) {
		var o plan.Options
		for i, choose := range choices {
			if subset&(1<<i) != 0 {
				choose(&o)
			}
		}
		p, err := o.Blank(course.Bank{})
		if conflict := o.Topology != nil && o.Items != nil; (err != nil) != conflict {
			t.Errorf("%v: %v", o.Args(), err)
		}
		if got, want := chosen(p, err), chosen(o.Read("t.csv")); got != want {
			t.Errorf("%v: got %s, want %s", o.Args(), got, want)
		}
	}
}
