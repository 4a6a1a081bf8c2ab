//go:build !unix

package supervisor

import (
	"errors"
	"net"
	"os"
)

var errSystem = errors.New("a console needs Linux or macOS: use WSL, or save what the program prints and give it to the command transcript")

func socketPair() (*net.UnixConn, *os.File, error) { return nil, nil, errSystem }
func sendFile(*net.UnixConn, *os.File) error       { return errSystem }
func executable(path string) string                { return path }
