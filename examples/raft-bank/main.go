// Command raftbank is one node of a sharded bank: hashicorp/raft with its default
// timeouts and BoltDB in each cluster, and two-phase commit between clusters.
package main

import (
	"flag"
	"log"
	"net"

	"google.golang.org/grpc"

	pb "paxbank/proto/paxbank/v1"
)

var (
	raftOffset     = flag.Int("raft-offset", 1000, "Raft listens this far above the gRPC port")
	listenLate     = flag.Bool("listen-late", false, "open the Raft port only while the node is live")
	answerEarly    = flag.Bool("answer-early", false, "answer once a transfer is decided, before the participant acknowledges")
	logReads       = flag.Bool("log-reads", false, "confirm a read with a log entry instead of VerifyLeader")
	prepareTimeout = flag.Duration("prepare-timeout", 0, "how long a coordinator waits for a vote (default: most of the deadline)")
)

func main() {
	id := flag.String("id", "", "this node's id")
	listen := flag.String("listen", "", "gRPC address")
	data := flag.String("data", "", "directory for the node's files")
	flag.Parse()
	log.SetFlags(log.Ltime | log.Lmicroseconds)

	lis, err := net.Listen("tcp", *listen)
	if err != nil {
		log.Fatal(err)
	}
	n := &node{id: *id, listen: *listen, dir: *data}
	if err := n.load(); err != nil {
		log.Fatal(err)
	}
	if !*listenLate {
		if n.port, err = openPort(raftAddress(*listen)); err != nil {
			log.Fatal(err)
		}
	}
	s := grpc.NewServer()
	pb.RegisterBankServer(s, bankService{node: n})
	pb.RegisterControlServer(s, controlService{node: n})
	pb.RegisterInspectServer(s, inspectService{node: n})
	s.RegisterService(&peerService, n)
	log.Fatal(s.Serve(lis))
}
