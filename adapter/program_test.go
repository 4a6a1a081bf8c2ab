package adapter

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

// TestMain also is a node in another language: a bank of one node, without a log.
func TestMain(m *testing.M) {
	if os.Getenv("ADAPTER_TEST_NODE") == "" {
		os.Exit(m.Run())
	}
	fmt.Println("a line of its log")
	balances := map[int64]int64{}
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var q question
		if err := json.Unmarshal(in.Bytes(), &q); err != nil {
			panic(err)
		}
		switch t := q.Transfer; {
		case q.Call == "start" && q.Config.Initial != 10:
			fmt.Printf(`{"id":%d,"error":"want 10"}`+"\n", q.ID)
		case q.Call == "balances":
			text, _ := json.Marshal(balances)
			fmt.Printf(`{"id":%d,"balances":%s}`+"\n", q.ID, text)
		case q.Call == "status":
			fmt.Printf(`{"id":%d,"leader":"n1","executed":%d}`+"\n", q.ID, len(balances))
		case t != nil && t.Amount == 7:
			fmt.Printf(`{"id":%d,"refused":"no leader"}`+"\n", q.ID)
		case t != nil && t.Amount == 8:
			os.Exit(3)
		case t != nil && t.Amount == 9:
			fmt.Printf(`{"id":%d,"committed":"yes"}`+"\n", q.ID)
		case t != nil:
			balances[t.From], balances[t.To] = 10-t.Amount, 10+t.Amount
			fmt.Printf(`{"id":%d,"committed":true}`+"\n", q.ID)
		default:
			fmt.Printf(`{"id":%d}`+"\n", q.ID)
		}
	}
}

func TestProgram(t *testing.T) {
	t.Setenv("ADAPTER_TEST_NODE", "1")
	p := &Program{Command: []string{os.Args[0]}}
	if err := p.Start(&Config{}); err == nil || err.Error() != "want 10" {
		t.Fatalf("the error of start: %v", err)
	}
	if err := p.Start(&Config{Initial: 10}); err != nil {
		t.Fatal(err)
	}
	defer p.Stop()
	if done, err := p.Transfer(t.Context(), Transfer{From: 1, To: 2, Amount: 3}); !done || err != nil {
		t.Errorf("transfer: %v, %v", done, err)
	}
	if _, err := p.Transfer(t.Context(), Transfer{Amount: 7}); !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "no leader") {
		t.Errorf("refused: %v", err)
	}
	if b, err := p.Balances(t.Context()); err != nil || b[1] != 7 || b[2] != 13 {
		t.Errorf("balances: %v, %v", b, err)
	}
	if st, err := p.Status(t.Context()); err != nil || st != (Status{"n1", 2}) {
		t.Errorf("status: %v, %v", st, err)
	}
	if _, err := p.Transfer(t.Context(), Transfer{Amount: 9}); err == nil || !strings.Contains(err.Error(), `"yes"}, want the form`) {
		t.Errorf("an answer of the wrong type: %v", err)
	}
	if _, err := p.Transfer(t.Context(), Transfer{Amount: 8}); err == nil || !strings.Contains(err.Error(), "has ended (exit status 3)") {
		t.Errorf("a program that ends: %v", err)
	}
}

func TestAnswerWithoutItsField(t *testing.T) {
	for call, form := range forms {
		if _, err := parse(call, form); err != nil {
			t.Errorf("%s: %v", call, err)
		}
	}
	for _, call := range []string{"transfer", "balances", "status"} {
		if _, err := parse(call, `{"id":1,"success":true}`); err == nil {
			t.Errorf("%s: no error", call)
		}
	}
}

// A script that never answers is reported, and killed with what it has started.
func TestSilentProgram(t *testing.T) {
	p := &Program{Command: []string{"sh", "-c", "sleep 600; true"}, Timeout: 50 * time.Millisecond}
	if err := p.Start(&Config{}); err == nil || !strings.Contains(err.Error(), "flush") {
		t.Errorf("error %v", err)
	}
}

func TestProgramWithSetLiveAndNumbers(t *testing.T) {
	p := &Program{Command: []string{"sh", "-c", `read q; echo '{"id":1,"set_live":true}'
		read q; case $q in *'"set_live","live":false'*) echo '{"id":2}';; *) exit 1;; esac
		read q; echo '{"id":3,"leader":4}'`}}
	a := &adapter{node: p}
	if a.selfDisconnecting() != nil {
		t.Error("the program has not asked for set_live yet")
	}
	if err := p.Start(&Config{}); err != nil {
		t.Fatal(err)
	}
	defer p.Stop()
	if err := a.selfDisconnecting().SetLive(false); err != nil {
		t.Error(err)
	}
	if st, err := p.Status(t.Context()); st.Leader != "4" {
		t.Errorf("status: %v, %v", st, err)
	}
}
