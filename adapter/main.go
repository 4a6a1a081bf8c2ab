package adapter

import (
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/signal"
	"syscall"

	"google.golang.org/grpc"

	"paxbank/internal/auth"
	pb "paxbank/proto/paxbank/v1"
)

// Main serves a node with the flags --id, --listen and --data, until SIGTERM:
//
//	node: ./adapter --id {id} --listen {listen} --data {data}
func Main(n Node) {
	id := flag.String("id", "", "which node of the topology this is")
	listen := flag.String("listen", "", "host:port to serve on")
	data := flag.String("data", "", "directory of this node's own")
	flag.Parse()
	if err := Serve(n, *id, *listen, *data); err != nil {
		fmt.Fprintf(os.Stderr, "%v\n", err)
		os.Exit(1)
	}
}

// Serve serves a node until SIGTERM or Ctrl-C, and then stops it.
func Serve(n Node, id, listen, data string) error {
	if id == "" || listen == "" || data == "" {
		return errors.New("--id, --listen and --data are needed")
	}
	listener, err := net.Listen("tcp", listen)
	if err != nil {
		return err
	}
	a, err := newAdapter(n, id, listen, data)
	if err != nil {
		return errors.Join(err, listener.Close())
	}
	server := newServer(a, os.Getenv(auth.TokenVariable))
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	go func() {
		<-signals
		server.Stop()
	}()
	err = server.Serve(listener)
	return errors.Join(err, a.close())
}

// newServer returns the services of a node. With a token, calls of Control need it.
func newServer(a *adapter, token string) *grpc.Server {
	checks := auth.ServerOptions("this node", nil, token, nil)
	server := grpc.NewServer(append(checks, grpc.ChainUnaryInterceptor(a.signed), grpc.MaxConcurrentStreams(1<<20))...)
	pb.RegisterControlServer(server, control{adapter: a})
	pb.RegisterBankServer(server, bank{adapter: a})
	pb.RegisterInspectServer(server, inspect{adapter: a})
	return server
}
