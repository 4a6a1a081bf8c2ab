package downloadproxy

import (
	"errors"
	"fmt"
	"html"
	"io"
	"net/url"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"paxbank/internal/testenv/seeded"
)

// spell escapes each character of a text in one of the ways of URLs, HTML and JSON.
func spell(t *rapid.T, text string) (spelled string) {
	for _, r := range text {
		plain := string(r)
		percent := "%" + strings.ReplaceAll(fmt.Sprintf("% X", plain), " ", "%")
		spelled += rapid.SampledFrom([]string{
			plain, percent, strings.ToLower(percent), url.QueryEscape(percent), url.QueryEscape(plain),
			html.EscapeString(plain), fmt.Sprintf("&#%d;", r), fmt.Sprintf("&#x%X;", r), fmt.Sprintf(`\u%04x`, r),
		}).Draw(t, "spelling")
	}
	return spelled
}

func TestLoginsAreRemovedInAnySpelling(t *testing.T) {
	seeded.Check(t, func(t *rapid.T) {
		password := rapid.StringMatching(`P[a-c!@/#&%+" é\\]{5,9}9`).Draw(t, "password")
		known := secretsOf([]Source{{Authorization: Basic("staff", password)}})
		index := `<a href="https://staff:` + spell(t, password) + `@m.test/@a/b?key=` + spell(t, password) + `">`
		size := rapid.IntRange(1, len(index)).Draw(t, "size of writes")
		pass := func(mayEdit bool) (string, error) {
			var out strings.Builder
			filter := known.filter(&out, mayEdit)
			for piece := range slices.Chunk([]byte(index), size) {
				if _, err := filter.Write(piece); err != nil {
					return out.String(), err
				}
			}
			err := filter.Close()
			return out.String(), err
		}
		if got, err := pass(true); got != `<a href="https://m.test/@a/b?key=`+placeholder(1)+`">` {
			t.Errorf("the index %s becomes %s, %v", index, got, err)
		}
		if got, err := pass(false); !errors.Is(err, errHasLogin) || !strings.HasPrefix(`<a href="https://`, got) {
			t.Errorf("the package %s becomes %s, %v", index, got, err)
		}
	})
}

func TestOnlyLoginsAreRemoved(t *testing.T) {
	known := secretsOf([]Source{{Authorization: Basic("staff", "test")}, {}})
	for text, want := range map[string]string{
		`"http:\/\/other:a%2Fb@m.test\/@a"`: `"http:\/\/m.test\/@a"`,
		`href='//a:b@c&#64;m.test/'`:        `href='//m.test/'`,
		Basic("staff", "test"):              "Basic " + placeholder(1) + "==",
	} {
		if got := known.hide(text); got != want {
			t.Errorf("%s becomes %s, want %s", text, got, want)
		}
	}
	for _, text := range []string{
		"pytest for staff", `{"url":"https://m.test","mail":"a@m.test"}`, "git+ssh://git@m.test/a", "https://m.test/a/@v/",
		`"see https://m.test\nor a@m.test"`, "http:/",
	} {
		if got := known.hide(text); got != text {
			t.Errorf("%s becomes %s", text, got)
		}
	}
}

func FuzzLoginFilter(f *testing.F) {
	f.Add(`https://a:plum%21tree@b/\u0040&amp;`)
	f.Fuzz(func(t *testing.T, text string) {
		known := secrets{"plum!tree"}
		var out strings.Builder
		filter := known.filter(&out, true)
		for i := range len(text) {
			io.WriteString(filter, text[i:i+1])
		}
		filter.Close()
		if whole := known.hide(text); whole != out.String() || strings.Contains(whole, known[0]) {
			t.Errorf("%q becomes %q, and byte by byte %q", text, whole, out.String())
		}
	})
}
