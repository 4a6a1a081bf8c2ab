package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	reflection "google.golang.org/grpc/reflection/grpc_reflection_v1"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"

	"paxbank/client/bench/workload"
	"paxbank/client/nodes/readiness"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
)

// serveFlags choose the bank and its nodes. All other flags are about a load.
var serveFlags = []string{"--serve", "--course", "--topology", "--clusters", "--nodes-per-cluster", "--items", "--initial-balance",
	"--node-cmd", "--server", "--no-build", "--early-release", "--tls", "--results", "--delay"}

// endedInterval is the time between two looks for nodes that have ended.
const endedInterval = 500 * time.Millisecond

func checkServe(preset string, flags []string) error {
	if preset != "" {
		return fmt.Errorf("--serve runs no workload: leave %s out", preset)
	}
	for _, flag := range flags {
		if !slices.Contains(serveFlags, flag) {
			return fmt.Errorf("--serve starts a fresh bank and measures nothing: leave %s out", flag)
		}
	}
	return nil
}

// serve keeps a fresh bank running until ctx ends, or all its nodes have.
func serve(ctx context.Context, p *point) (exitCode int, err error) {
	if p.env.Attach {
		return exitUsage, errors.New("--serve would erase the running bank: leave --attach out")
	}
	s, err := open(ctx, p.plan, p.env)
	if err == nil {
		defer s.close()
		err = s.bank.reset(ctx)
	}
	p.env.Progress("")
	if ctx.Err() != nil {
		return whyEnded(ctx)
	} else if err != nil {
		return exitNodes, err
	}
	if err := s.printAccess(ctx); err != nil {
		return exitInternal, err
	}
	for len(s.nodes.Ended()) < len(s.bank.nodes) {
		if !readiness.Pause(ctx, endedInterval) {
			if code, err := whyEnded(ctx); err != nil {
				return code, err
			}
			return exitPass, nil // Ctrl-C is the way to end it
		}
	}
	return exitNodes, errors.New("all nodes have ended")
}

// printAccess prints what a client needs: the addresses, the epoch, and two calls to begin with.
func (s *setup) printAccess(ctx context.Context) error {
	b, t, items := s.bank, s.bank.topology, workload.NewLayout(s.bank.topology)
	grpcurl, err := s.grpcurl(ctx)
	if err != nil {
		return err
	}
	var rows [][]string
	for c, cluster := range t.Clusters {
		var spans []string
		for _, span := range items.Clusters[c].Spans {
			spans = append(spans, fmt.Sprintf("%d-%d", span.First, span.Last))
		}
		for i, n := range cluster.Nodes {
			rows = append(rows, []string{cluster.ID, strings.Join(spans, ", "), n.ID, n.Address, ""})
			if i == b.leader(c) {
				rows[len(rows)-1][4] = "leader"
			}
		}
	}
	p := &printer{w: s.env.Stdout}
	p.table("", []string{"Cluster", "Items", "Node", "Address", "Role"}, rows)
	from, cluster := items.At(0)
	to, _ := items.At(items.Total - 1)
	leader := t.Clusters[cluster].Nodes[b.leader(cluster)].Address
	call := func(method, request string) {
		// Not through the printer: a wrapped command cannot be copied.
		fmt.Fprintln(p.w, escape.CommandLine(append(grpcurl, "-d", request, leader, "paxbank.v1.Bank/"+method)))
	}
	p.line("\nEvery item has a balance of %s. Transfer 1 from item %d to item %d, and raise the timestamp for each further transfer:", textfmt.Thousands(t.InitialBalance), from, to)
	call("Submit", fmt.Sprintf(`{"epoch":%d,"client_id":1,"timestamp":1,"transfer":{"from":%d,"to":%d,"amount":1}}`, b.epoch, from, to))
	p.line("\nRead item %d:", from)
	call("Read", fmt.Sprintf(`{"epoch":%d,"item":%d}`, b.epoch, from))
	p.line("\nCalls of Control need the header paxbank-control-token: %s", s.nodes.Processes.Access().Token)
	p.line("The bank is ready. Ctrl-C stops it and deletes its data.")
	return p.err
}

// grpcurl returns the command with its flags. For nodes without reflection it describes the services in a file.
func (s *setup) grpcurl(ctx context.Context) ([]string, error) {
	command := []string{"grpcurl", "-plaintext"}
	if tls := s.nodes.Processes.Access().TLS; tls != nil {
		command = []string{"grpcurl", "-cacert", filepath.Join(tls.Dir, "ca.pem"), "-cert", filepath.Join(tls.Dir, "cert.pem"), "-key", filepath.Join(tls.Dir, "key.pem")}
	}
	if offered, _ := s.bank.supports(ctx, reflection.ServerReflection_ServerReflectionInfo_FullMethodName); offered {
		return command, nil
	}
	var set descriptorpb.FileDescriptorSet
	protoregistry.GlobalFiles.RangeFilesByPackage("paxbank.v1", func(f protoreflect.FileDescriptor) bool {
		set.File = append(set.File, protodesc.ToFileDescriptorProto(f))
		return true
	})
	data, err := proto.Marshal(&set)
	if err != nil {
		return nil, err
	}
	path, err := filepath.Abs(filepath.Join(s.dir, "bank.protoset"))
	if err != nil {
		return nil, err
	}
	return append(command, "-protoset", path), os.WriteFile(path, data, 0o644)
}
