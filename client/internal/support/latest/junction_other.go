//go:build !windows

package latest

import "errors"

func junction(string, string) error { return errors.ErrUnsupported }
