package schema

import (
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/reflection"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	pb "paxbank/proto/paxbank/v1"
)

const submit = "/paxbank.v1.Bank/Submit"

func transfer(t *testing.T) []byte {
	t.Helper()
	message, err := proto.Marshal(&pb.TransactionRequest{Timestamp: 7, Transfer: &pb.Transfer{From: 1001, To: 3001, Amount: 5}})
	if err != nil {
		t.Fatal(err)
	}
	return message
}

func text(t *testing.T, s *Schema, method string, answer bool, message []byte) string {
	t.Helper()
	got := s.Text(method, answer, message)
	if len(got) > 0 && !json.Valid(got) {
		t.Errorf("%s is not JSON", got)
	}
	return string(got)
}

// A node says what its messages mean, in either version of server reflection.
func TestAsk(t *testing.T) {
	for _, register := range []func(reflection.GRPCServer){reflection.RegisterV1, func(s reflection.GRPCServer) {
		reflection.Register(s) // also v1alpha
	}, nil} {
		server := grpc.NewServer()
		pb.RegisterBankServer(server, pb.UnimplementedBankServer{})
		if register != nil {
			register(server)
		}
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		go server.Serve(l)
		defer server.Stop()
		conn, err := grpc.NewClient(l.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		var s Schema
		s.Ask(t.Context(), conn, []string{"/other.Service/Call", submit, submit})
		want := `{"timestamp":7,"transfer":{"from":1001,"to":3001,"amount":5}}`
		if register == nil {
			want = `{"4":7,"6":{"1":1001,"2":3001,"3":5}}`
		}
		if got := text(t, &s, submit, false, transfer(t)); got != want {
			t.Errorf("%s, want %s", got, want)
		}
		if s.silent != (register == nil) {
			t.Errorf("silent: %v", s.silent)
		}
	}
}

func TestCompile(t *testing.T) {
	dir := t.TempDir()
	write := func(name, content string) {
		t.Helper()
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("proto/entry.proto", `syntax = "proto3"; package raft; enum Kind { NONE = 0; PUT = 1; } message Entry { Kind kind = 1; bytes command = 2; map<string, double> load = 3; }`)
	write("proto/raft.proto", `syntax = "proto3"; package raft; import "entry.proto"; import "google/protobuf/empty.proto";
message Append { int64 term = 1; repeated Entry entries = 2; } service Raft { rpc Append(raft.Append) returns (google.protobuf.Empty); }`)
	write("broken.proto", "syntax = \"proto3\";\nmessage {")
	s, err := Compile(t.Context(), dir, "proto/raft.proto")
	if err != nil {
		t.Fatal(err)
	}
	load := protowire.AppendTag(nil, 1, protowire.BytesType)
	load = protowire.AppendString(load, "n1")
	load = protowire.AppendTag(load, 2, protowire.Fixed64Type)
	load = protowire.AppendFixed64(load, 0x3fe0000000000000)
	entry := protowire.AppendVarint(protowire.AppendTag(nil, 1, protowire.VarintType), 1)
	entry = protowire.AppendString(protowire.AppendTag(entry, 2, protowire.BytesType), `{"from": 1}`)
	entry = protowire.AppendBytes(protowire.AppendTag(entry, 3, protowire.BytesType), load)
	message := protowire.AppendVarint(protowire.AppendTag(nil, 1, protowire.VarintType), 3)
	for range 2 {
		message = protowire.AppendBytes(protowire.AppendTag(message, 2, protowire.BytesType), entry)
	}
	const one = `{"kind":"PUT","command":{"from":1},"load":{"n1":0.5}}`
	if got, want := text(t, s, "/raft.Raft/Append", false, message), `{"term":3,"entries":[`+one+","+one+"]}"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
	if _, err := Compile(t.Context(), dir, "broken.proto"); err == nil || !strings.Contains(err.Error(), "broken.proto:2:9") {
		t.Errorf("%v does not say where", err)
	}
	if _, err := Compile(t.Context(), dir, "missing.proto"); err == nil || !strings.Contains(err.Error(), "missing.proto") {
		t.Error(err)
	}
}

// Whatever nodes send, the text is JSON and short.
func TestText(t *testing.T) {
	var s Schema
	for message, want := range map[string]string{
		"":                         "",
		`{"term": 3, "a": [1, 2]}`: `{"term":3,"a":[1,2]}`,
		"? or !":                   `"? or !"`,
		"\xff\xfe\x00":             `"3 bytes"`,
		string(transfer(t)):        `{"4":7,"6":{"1":1001,"2":3001,"3":5}}`,
	} {
		if got := text(t, &s, submit, false, []byte(message)); got != want {
			t.Errorf("%q: %s, want %s", message, got, want)
		}
	}
	entries := strings.TrimSuffix(strings.Repeat(`{"from":1001,"to":3001},`, 1000), ",")
	for _, long := range []string{"[" + entries + "]", `{"term":3,"entries":[` + entries + "]}", strings.Repeat("x", 5000), string(protowire.AppendBytes(protowire.AppendTag(nil, 1, protowire.BytesType), []byte(entries)))} {
		if got := text(t, &s, submit, false, []byte(long)); len(got) > 2*maxText || !strings.Contains(got, "\u2026") && !strings.Contains(got, more) {
			t.Errorf("%.40s: %d bytes", long, len(got))
		}
	}
}

func FuzzText(f *testing.F) {
	f.Add([]byte(`{"kind":"raft","body":[{"term":1}]}`))
	f.Add([]byte{10, 3, 8, 1, 16, 255, 1})
	f.Fuzz(func(t *testing.T, message []byte) {
		var s Schema
		if got := s.Text("/a.B/C", false, message); len(message) > 0 && !json.Valid(got) {
			t.Errorf("%q is not JSON", got)
		}
	})
}
