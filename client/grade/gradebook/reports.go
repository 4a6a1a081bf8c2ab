package gradebook

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"
	"unicode/utf8"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/roster"
	"paxbank/client/report"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
)

// WriteReports writes the archive of the students' reports. REQUIRES: Write has run. A shard leaves that to
// the merge.
func (c *Class) WriteReports() error {
	if c.Elsewhere != nil {
		return nil
	}
	var matches []roster.Match
	if c.Roster != nil {
		matches = c.Roster.matches
	} else {
		matches = roster.Unlisted(c.forRoster(), roster.Attempts(c.Suite.Attempts))
	}
	c.reports = new(newDelivery(c.byName(), matches))
	if len(c.reports.Files) == 0 {
		return c.publish(disk.Output{Name: ReportsFile})
	}
	return c.publish(disk.Output{Name: ReportsFile, Write: func(w io.Writer) error {
		archive := zip.NewWriter(w)
		for _, f := range c.reports.Files {
			if err := c.addReport(archive, f); err != nil {
				return err
			}
		}
		return archive.Close()
	}})
}

func (c *Class) addReport(archive *zip.Writer, f File) error {
	page, err := os.ReadFile(filepath.Join(c.Dir, "submissions", f.Submission, report.HTMLFile))
	if err != nil {
		return fmt.Errorf("the report of %s cannot be read: %v", escape.Text(f.Submission), disk.Reason(err))
	}
	now := time.Now()
	w, err := archive.CreateHeader(&zip.FileHeader{Name: f.Name, Method: zip.Deflate, Modified: now})
	if err != nil {
		return err
	}
	if !f.Packed {
		_, err = w.Write(page)
		return err
	}
	inner := zip.NewWriter(w)
	w, err = inner.CreateHeader(&zip.FileHeader{Name: report.HTMLFile, Method: zip.Store, Modified: now})
	if err == nil {
		_, err = w.Write(page)
	}
	return errors.Join(err, inner.Close())
}

// PrintReports says where the archive of the reports is, and who gets none.
func (c *Class) PrintReports(w io.Writer) error {
	p := c.reports
	if p == nil || len(p.Files) == 0 && c.Roster == nil {
		return nil
	}
	var text strings.Builder
	if len(p.Files) == 0 {
		text.WriteString("\nNo report can be given back yet.\n")
	} else {
		fmt.Fprintf(&text, "\nReports (%d), %s:\n  %s\n", len(p.Files), p.Use(), disk.Shown(disk.Abs(filepath.Join(c.Dir, ReportsFile))))
	}
	for _, why := range textfmt.SortedKeys(p.Without) {
		line := "  " + why + ":"
		for _, name := range p.Without[why] {
			name = " " + textfmt.OneLine(name) + ";"
			if utf8.RuneCountInString(line+name) > textfmt.Columns {
				text.WriteString(line + "\n")
				line = "   "
			}
			line += name
		}
		text.WriteString(strings.TrimSuffix(line, ";") + "\n")
	}
	_, err := io.WriteString(w, text.String())
	return err
}
