package cli

import (
	"html/template"
	"io/fs"
	"net/http"
	"os"
	"path"
	"slices"
	"time"

	"paxbank/client/bench"
	"paxbank/client/grade/feedback"
	"paxbank/client/grade/gradebook"
	"paxbank/client/report"
	"paxbank/client/report/mergedlog"
	"paxbank/client/support/lists"
)

// isLinked reports whether a page of results may link to a file or folder, which is named by its path from there.
func isLinked(name string) bool {
	linked := []string{
		"nodes", mergedlog.File, report.HTMLFile, feedback.StaffFile, gradebook.ClassPageFile, gradebook.WorkbookFile, "gradebook.csv",
	}
	return path.Ext(name) == ".log" || slices.Contains(linked, path.Base(name)) || bench.IsLinked(name)
}

// serveLinked serves a file that a page links to. No path and no link leads out of dir.
func serveLinked(w http.ResponseWriter, r *http.Request, dir, name string) {
	root, err := os.OpenRoot(dir)
	if err != nil || !isLinked(name) {
		http.NotFound(w, r)
		return
	}
	defer root.Close()

	// The program under test may have written into the results: a pipe that never answers, or a page with a script.
	name = path.Clean(name)
	info, err := root.Stat(name)
	if err != nil || !info.IsDir() && !info.Mode().IsRegular() {
		http.NotFound(w, r)
		return
	}
	if info.IsDir() {
		listLogs(w, root.FS(), name)
		return
	}

	file, err := root.Open(name)
	if err != nil {
		http.NotFound(w, r)
		return
	}
	defer file.Close()
	if isText := slices.Contains([]string{".log", ".csv", ".md"}, path.Ext(name)); isText || !isOwnPage(name) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	}
	http.ServeContent(w, r, name, time.Time{}, file)
}

// isOwnPage reports whether a file lies where only paxbank writes: in the results, or in the folder of a submission or
// of a sweep's point.
func isOwnPage(name string) bool {
	folder := path.Dir(name)
	return path.Dir(folder) == "." && folder != "nodes" || path.Dir(folder) == "submissions"
}

// listLogs serves a page with a link to each log of a folder.
func listLogs(w http.ResponseWriter, files fs.FS, dir string) {
	logs, _ := fs.Glob(files, dir+"/*.log") // a folder that cannot be read has none
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_ = logList.Execute(w, lists.Map(logs, path.Base)) // the browser may have gone
}

var logList = template.Must(template.New("logs").Parse(`<!DOCTYPE html><title>Logs</title>{{range .}}<p><a href="{{.}}">{{.}}</a></p>{{end}}`))
