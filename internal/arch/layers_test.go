package arch

import (
	"slices"
	"testing"
)

func TestVerdictsDoNotDependOnCauses(t *testing.T) {
	files := map[string][]byte{}
	sources(t, func(p *pkg) bool { return p.local() == judgePackage }, func(_ *pkg, name string, src []byte) { files[name] = src })
	report(t, checkLayers(files, aboveVerdict))
}

func TestAUseOfTheUpperLayerIsFound(t *testing.T) {
	got := checkLayers(map[string][]byte{
		"low.go":  []byte("package p\nimport \"fmt\"\ntype low struct{}\nfunc f(l low) { fmt.Print(l.why()) }"),
		"high.go": []byte("package p\nfunc (low) why() int { return 0 }"),
	}, []string{"h*.go"})
	if want := []string{"low.go:4:29 uses why of the layer above it"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
