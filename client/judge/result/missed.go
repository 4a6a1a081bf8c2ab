package result

// MissedRow has the parts from which reports show a row of the expected file like a failed test.
type MissedRow struct {
	File    string `json:"file"`          // the expected file, without its directory
	Subject string `json:"subject"`       // such as "balance of item 3001"
	Got     string `json:"got,omitempty"` // such as "15 on n4, n5 and n6"; "" if the verdict is unknown
	// Wrong says why no correct bank meets the row. It is "" unless the row itself is certainly wrong.
	Wrong string `json:"wrong,omitempty"`
}
