package launch

import (
	"errors"
	"os"
)

func openTerminal() (screen, terminal *os.File, err error) { return nil, nil, errors.ErrUnsupported }

func hasUnreadOutput(*os.File) bool { return false }
