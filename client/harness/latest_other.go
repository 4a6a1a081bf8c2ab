//go:build !windows

package harness

import "errors"

func junction(string, string) error { return errors.ErrUnsupported }
