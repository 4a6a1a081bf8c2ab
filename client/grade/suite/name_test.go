package suite

import "testing"

func TestANameMayHaveCombiningAccents(t *testing.T) {
	const name = "Re\u0301plication"
	s := suiteOfManySets(t, "sections: [{name: "+name+", testset: many.csv}]")
	if got := s.Sections[0].Name; got != name {
		t.Errorf("the section is named %q", got)
	}
}
