package intake

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"paxbank/internal/lazy/regexp"

	"golang.org/x/text/encoding/charmap"

	"paxbank/client/grade/identity"
	"paxbank/client/input/legacy"
	"paxbank/client/input/project"
)

var (
	archiveSuffix = identity.ArchiveSuffix
	document      = regexp.MustCompile(`(?i)\.(pdf|docx?|odt|pptx?|xlsx?|rtf|md|txt|html?|csv|png|jpe?g|mp4|mov)$|^(readme|license|\..*)$`)
	// projectPart matches folders that are a part of a project, and neither a student nor a wrapper.
	projectPart = regexp.MustCompile(`(?i)^(src|cmd|bin|lib|pkg|internal|vendor|clients?|servers?|nodes?|protos?|common|tests?|docs?|node_modules)$`)
	// attachment matches what one student calls the parts of a submission.
	attachment = regexp.MustCompile(`(?i)^(code|source|report|logs?|data|outputs?|results?)$`)
)

// linkFile matches what is handed in for a project that is kept elsewhere.
var linkFile = regexp.MustCompile(`(?i)(_link|_text|^onlinetext)\.html$|\.(url|webloc)$`)

func isArchive(name string) bool { return archiveSuffix.MatchString(name) }

func isProjectFile(name string) bool { return project.IsSourceFile(name) || project.IsManifest(name) }

// isJunk reports whether a path is, or lies in, something that an operating system or version control has added.
func isJunk(path string) bool {
	return slices.ContainsFunc(strings.Split(path, "/"), func(name string) bool {
		return strings.HasPrefix(name, "._") || slices.Contains([]string{"__MACOSX", ".DS_Store", "Thumbs.db", "desktop.ini", ".git", ".hg", ".svn"}, name)
	})
}

// zipName decodes a name in a zip file. The format prescribes code page 437 for what is not UTF-8.
func zipName(name string) string {
	if utf8.ValidString(name) {
		return name
	}
	decoded, _ := charmap.CodePage437.NewDecoder().String(name) // every byte has a character
	return decoded
}

// fileName makes any other name of a file valid UTF-8. Stored classes know their submissions by these names.
func fileName(name string) string { return legacy.Text(name) }

// maxName leaves room for a suffix within the 255 bytes of a file name.
const maxName = 240

// DirectoryName makes a name from an archive fit for a directory of the results.
func DirectoryName(name string) string {
	name = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || r == '/' || r == '\\' {
			return '_'
		}
		return r
	}, name)
	if strings.Trim(name, ". ") == "" {
		return "unnamed"
	}
	return strings.ToValidUTF8(name[:min(len(name), maxName)], "")
}
