package gradebook

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"unicode"

	"paxbank/client/grade/identity"
	"paxbank/client/grade/score"
)

const reportName = "report.html"

// plain makes a text fit for one part of a path, on any system.
func plain(text string) string {
	text = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || strings.ContainsRune(`/\:*?"<>|`, r) {
			return '-'
		}
		return r
	}, text)
	const maxBytes = 200 // leaves room for ids within the 255 of a file name
	text = strings.ToValidUTF8(text[:min(len(text), maxBytes)], "")
	return cmp.Or(strings.Trim(text, ". "), "student")
}

func accountFile(account string, taken map[string]string) File {
	name := plain(account) + ".html"
	for n := 2; taken[strings.ToLower(name)] != ""; n++ {
		name = fmt.Sprintf("%s (%d).html", plain(account), n)
	}
	return File{Name: name}
}

// moodleFile has the id in the second field between underscores, where Moodle looks for it. Versions before 4.1 need
// the last underscore.
func moodleFile(name, id string) File {
	name = strings.ReplaceAll(plain(name), "_", " ")
	return File{Name: fmt.Sprintf("%s_%s_assignsubmission_file_/%s", name, id, reportName)}
}

// canvasFile has the ids of the student and of a file that they handed in. Canvas takes the first two numbers between
// underscores for these, so the name may not be one.
func canvasFile(g *score.Grade) File {
	id := g.Who()
	upload, packed := canvasAttachment(g)
	if upload == 0 { // a link or a text
		return File{}
	}
	name := strings.ReplaceAll(plain(id.Name), "_", "")
	switch {
	case id.ID.Of == identity.CanvasAnonymous:
		name = "anon"
	case strings.Trim(name, "0123456789") == "" || name == "anon":
		name = "student" + name
	}
	file := reportName
	if packed {
		file = "report.zip"
	}
	return File{Name: fmt.Sprintf("%s_%s_%d_%s", name, id.ID.Value, upload, file), Packed: packed}
}

// canvasAttachment chooses the student's file to which the report answers. Canvas gives the report that file's name,
// so a zip file is preferred: then the report can be one too, and opens by its name.
func canvasAttachment(g *score.Grade) (upload int64, isZip bool) {
	id := g.Who()
	for _, source := range latestSources(g) {
		name := source.Base()
		key, number := identity.CanvasUpload(name)
		if key == id.Key && strings.EqualFold(path.Ext(name), ".zip") {
			upload = max(upload, number)
		}
	}
	return cmp.Or(upload, id.Upload), upload != 0
}

// latestSources returns the files of the download that has the submission's latest upload.
func latestSources(g *score.Grade) []score.Source {
	for _, latest := range slices.Backward(g.Sources) {
		if _, number := identity.CanvasUpload(latest.Base()); number == g.Who().Upload {
			return slices.DeleteFunc(slices.Clone(g.Sources), func(s score.Source) bool { return s.Place() != latest.Place() })
		}
	}
	return nil
}

// brightspaceFile begins as the download's names do, and lies in a folder if they did.
func brightspaceFile(g *score.Grade) File {
	key := g.Who().Key
	inFolder := slices.ContainsFunc(g.Sources, func(s score.Source) bool { return s.Base() == key })
	if key = strings.NewReplacer("/", "-", `\`, "-").Replace(key); inFolder {
		return File{Name: key + "/" + reportName}
	}
	return File{Name: key + " - " + reportName}
}
