package grade

import (
	"errors"

	"paxbank/client/escape"
	"paxbank/client/internal/intake"
)

// Collect sets Submissions to those among paths: directories, archives, and the bulk downloads of course
// sites. bulk says whether archives are such downloads: auto, yes or no.
func (o *Options) Collect(paths []string, bulk string) error {
	found, notes, err := intake.Collect(paths, intake.Bulk(bulk))
	if err != nil {
		return err
	}
	for _, note := range notes {
		if o.Note != nil {
			o.Note("%s", escape.Text(note))
		}
	}
	if len(found) == 0 && len(paths) > 0 {
		return errors.New("there is no submission among these files")
	}
	o.Submissions, o.collected = nil, map[string]intake.Submission{}
	for _, s := range found {
		o.Submissions, o.collected[s.Name] = append(o.Submissions, s.Name), s
	}
	return nil
}

// handedIn returns the files of an entry of Submissions.
func (o *Options) handedIn(entry string) intake.Submission {
	if s, ok := o.collected[entry]; ok {
		return s
	}
	return intake.Submission{Parts: []intake.Part{{Path: abs(entry), Folder: true}}}
}
