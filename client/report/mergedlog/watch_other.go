//go:build !linux

package mergedlog

import "context"

func watchWrites(context.Context, string) func() []string { return nil }
