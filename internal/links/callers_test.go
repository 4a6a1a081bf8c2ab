package links

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"testing"

	"google.golang.org/genproto/googleapis/rpc/code"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"

	"paxbank/internal/testenv"
)

// caller is a gRPC client with one channel. Its commands are "call" for a unary call, and "open", "send" and "close"
// for a stream. It reports the status with which each call or stream ends, such as "UNAVAILABLE".
type caller struct {
	do       func(command string)
	statuses chan string
}

// callers start a caller in each language of the starters, for an address.
var callers = map[string]func(t *testing.T, address string) caller{
	"go": goCaller,
	"node": func(t *testing.T, address string) caller {
		testenv.NeedNodeModules(t, "examples/node-bank")
		return programCaller(t, "node", "testdata/caller.mjs", address)
	},
	"python": func(t *testing.T, address string) caller {
		testenv.Long(t)
		testenv.Need(t, "python3")
		packages := t.TempDir()
		testenv.Run(t, ".", "python3", "-m", "pip", "install", "--quiet", "--no-compile", "--target", packages, "grpcio")
		return programCaller(t, "env", "PYTHONPATH="+packages, "python3", "testdata/caller.py", address)
	},
	"java": func(t *testing.T, address string) caller {
		testenv.Long(t)
		testenv.Need(t, "java", "mvn")
		const shortLived = "JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1" // optimising costs more than it saves
		libraries := t.TempDir()
		testenv.Run(t, "../../examples/starter-java", "env", shortLived, "mvn", "--quiet", "dependency:copy-dependencies", "-DoutputDirectory="+libraries)
		return programCaller(t, "env", shortLived, "java", "-cp", filepath.Join(libraries, "*"), "testdata/Caller.java", address)
	},
}

func programCaller(t *testing.T, command ...string) caller {
	cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
	cmd.Stderr = t.Output()
	commands, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	printed, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test kills it

	c := caller{do: func(command string) { fmt.Fprintln(commands, command) }, statuses: make(chan string, 1)}
	go func() {
		for lines := bufio.NewScanner(printed); lines.Scan(); {
			c.statuses <- lines.Text()
		}
	}()
	return c
}

func goCaller(t *testing.T, address string) caller {
	const method = "/test.Peer/Call"
	conn, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })

	c := caller{statuses: make(chan string, 1)}
	report := func(err error) { c.statuses <- code.Code(status.Code(err)).String() }
	read := func(stream grpc.ClientStream) (err error) {
		for err == nil {
			err = stream.RecvMsg(&emptypb.Empty{})
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		return err
	}

	var stream grpc.ClientStream
	c.do = func(command string) {
		switch command { // the status reports the errors of a stream
		case "call":
			go func() { report(conn.Invoke(t.Context(), method, &emptypb.Empty{}, &emptypb.Empty{})) }()
		case "open":
			opened, err := conn.NewStream(t.Context(), &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method)
			if err != nil {
				report(err)
				return
			}
			stream = opened
			go func() { report(read(opened)) }()
		case "send":
			_ = stream.SendMsg(&emptypb.Empty{})
		case "close":
			_ = stream.CloseSend()
		}
	}
	return c
}
