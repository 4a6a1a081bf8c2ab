package adapter

import (
	"net"
	"testing"

	"google.golang.org/grpc"

	"paxbank/internal/auth"
	pb "paxbank/proto/paxbank/v1"
)

func TestControlNeedsTheToken(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := newServer(configure(t, &echo{}).adapter, "secret")
	go server.Serve(listener)
	defer server.Stop()

	for token, accepted := range map[string]bool{"secret": true, "other": false, "": false} {
		conn, err := grpc.NewClient(listener.Addr().String(), (&auth.Access{Token: token}).DialOptions("n1")...)
		if err != nil {
			t.Fatal(err)
		}
		_, err = pb.NewControlClient(conn).SetLive(t.Context(), &pb.SetLiveRequest{Live: true})
		if conn.Close(); (err == nil) != accepted {
			t.Errorf("token %q: %v", token, err)
		}
	}
}
