package rpc

import "golang.org/x/sys/windows"

const (
	connRefused = windows.WSAECONNREFUSED
	connReset   = windows.WSAECONNRESET
)
