package roster

import "paxbank/client/grade/identity"

// Importer says how a site takes the upload. Only Moodle was tried for real, in a development build of 4.4, in
// English and German. The formats of Canvas come from its source code. Those of Blackboard, Brightspace and Gradescope
// come from documentation and public scripts.
type Importer struct {
	Steps []string
	// AboveMax says what becomes of a score above the maximum of the column.
	AboveMax string
	// HidesMax: the site enforces a maximum that its export does not state.
	HidesMax bool
}

// Importer returns the importer that belongs to the export.
func (r *Roster) Importer() Importer {
	const unknown = "check that the site takes it"
	switch {
	case r.has(participant):
		return Importer{AboveMax: "Moodle will drop it", Steps: []string{
			`Set Moodle to the language of the worksheet.`,
			`Among the assignment's submissions, choose "Upload grading worksheet".`,
			`Tick "Allow updating records that have been modified more recently in Moodle than in the spreadsheet". ` +
				`Otherwise Moodle skips everyone who has got a grade, comment or report since the export.`,
		}}
	case r.site == identity.Moodle:
		return Importer{AboveMax: "Moodle may cap it or refuse the file", HidesMax: true, Steps: []string{
			`In Moodle's gradebook, choose "Import" and "CSV file".`,
			`Identify users by their e-mail address, and map the column of the scores to its grade item.`,
		}}
	case r.site == identity.Canvas:
		return Importer{AboveMax: unknown, Steps: []string{`In Canvas's gradebook, choose "Import".`}}
	case r.site == identity.Brightspace:
		return Importer{
			AboveMax: `Brightspace caps it unless the item has "Can Exceed"`,
			Steps:    []string{`In Brightspace, choose "Grades", "Enter Grades" and "Import".`},
		}
	case r.site == identity.Blackboard:
		return Importer{AboveMax: unknown, Steps: []string{`In the Grade Center, choose "Work Offline" and "Upload".`}}
	}
	return Importer{AboveMax: unknown}
}
