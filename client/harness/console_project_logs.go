package harness

import (
	"fmt"
	"os"
	"path/filepath"

	"paxbank/client/internal/judge"
)

// projectLogsDir, in the run directory, has a folder for each set that did not pass.
const projectLogsDir = "project-logs"

// keepProjectLogs keeps the log files that the project has written, if the set did not pass. They replace those of an
// earlier attempt. Files that cannot be kept change no verdict, so the error is only a notice.
func (s *consoleSet) keepProjectLogs() {
	c := s.c
	if s.replay || c.Dir == "" {
		return
	}

	dir := filepath.Join(c.Dir, projectLogsDir, fmt.Sprintf("set-%d", s.set.Number))
	err := os.RemoveAll(dir)
	if err == nil && s.assessed().Verdict != judge.Pass {
		err = c.session.KeepProjectLogs(dir)
	}
	if err != nil && !c.beside { // only the run itself may give notices
		c.notice(fmt.Sprintf("the project's log files of set %d could not be kept: %v", s.set.Number, err))
	}
}
