package transcript

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"paxbank/client/input/testset"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// read returns what parts show of a set with the items 21 and 22.
func read(c *Console, parts ...Part) string {
	var all []string
	set := &testset.Set{Commands: []testset.Command{{Kind: testset.Transfer, From: 21, To: 22}}}
	for _, b := range c.ReadSet(parts, set, topology.Default()).Balances {
		all = append(all, fmt.Sprintf("%s/%d=%d", b.Node, b.Item, b.Balance))
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

func parse(t testing.TB, text string) *Console {
	t.Helper()
	c, err := ParseConsole("c", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// forms show the balance § of item ¶ on node №.
var forms = []string{
	"n№ : §", "№: §", "Server №: $§", "S№ -> §.00", "Server-№ = §", "node_№ §", "n№ (leader): §", "Server № [ACTIVE]: §", "S№ - §", "n№ | §",
	"Replica S№ reports amount: §", "n№ = amount:§ ;", "[Node №] ¶=§", "[S№] Balance: §", "Server № - Shard ID: ¶, Balance: §",
	"Balance of client ¶ on server S№ is §", "Balance for ¶ at Server №: §", "Balance on server № for account ¶: §", "Balance from S№: §",
	"Client ¶ has a balance of § on server №.", "Server № has balance §", "Server № balance for client ¶ is: §", "S№: Client ¶ Balance = §",
	"Cluster 1, Server №: Balance = §", "Server № (Cluster 1): §", "Server № in cluster 1: §", "Server: №, Account: ¶, Balance: §",
	`{"server": "S№", "id": ¶, "balance": §}`, `{'balance': §, 'serverId': №}`, `server_id:№  client_id:¶  balance:§`, "&{ServerID:№ Balance:§}",
	"localhost:5005№: §", "Server 127.0.0.1:808№ balance: §", "Server on port 900№: §", "Server № (localhost:6000): §", "Server 500№: §", "Balance at :700№ is §",
	"Server №:\n  Balance: §", "=== Node № ===\n¶    §", "Node №: map[¶:§]", "S№: balance[¶] = §", "n№: balance(¶) = §", "¶ Balances: n№ : §;",
	"2025-11-02 10:15:01,123 [INFO] main.go:41: Server №: §", `time="2025-11-02T10:15:01Z" level=info msg="Server №: §"`, "INFO[0012] balance client=¶ node=n№ value=§",
	"| Server | Balance |\n|---|---|\n| S№ | § |", "│ Node │ Account │ Balance │\n├─┼─┼─┤\n│ № │ ¶ │ § │", "Node n№:\n| Owner | Balance |\n| ¶ | § |",
	"Server №: § units", "Server № response: §", "S№ balance of ¶ --> §", "Server S№: Data item ¶ -> Balance §", "Server №\t¶\t§", "Server № | Client ¶ | Balance §",
	"Server № committed balance: §", "S№ (C1) | Balance: §", "(S№, §)", "Server №: ¶ : §", "The balance of ¶ in server № is §",
	"Server № ... §", "Server №: Some(§)", "Server №: [(§,)]", "Server №: &{§}", "S№(§)", "S№,§", "¶@n№: §", "Node № datastore[¶] = §", "Server № - ¶ - §",
	"Server №: {'status': 'ok', 'result': §}", "Server № returns §", "Server №: USD §", "[Client 1] Server №: §", "Server №:\n§", "Server № (5001)\nBalance: §",
	"Server №\nClient 5 has connected\nBalance: §", "server,client,balance\n№,¶,§", "Server ID Client ID Balance\n№ ¶ §",
	"| Server Name | Balance ($) |\n| S№ | § |", "| Server Address | Current Balance |\n| localhost:500№ | § |",
}

func TestLinePatternsOfAnAnswer(t *testing.T) {
	for _, form := range forms {
		for _, item := range []string{"21", "2"} { // the latter is also a node
			text := ""
			for node, balance := range []string{"8", "2", "13"} {
				text += strings.NewReplacer("№", fmt.Sprint(node+1), "¶", item, "§", balance).Replace(form) + "\n"
			}
			want := fmt.Sprintf("n1/%[1]s=8 n2/%[1]s=2 n3/%[1]s=13", item)
			if got := read(&Console{}, Part{Text: text + "1. Next 2. PrintBalance 3. Exit\n> ", Item: item, Asked: true}); got != want {
				t.Errorf("%q of item %s: got %q", form, item, got)
			}
		}
	}
}

func TestLinePatternsOfSeveralNodes(t *testing.T) {
	for _, text := range []string{
		"S1(8) S2(2) S3(13)", "n1 8, n2 2, n3 13", "[{S1 8} {S2 2} {S3 13}]", "Client S1 S2 S3\n21 8 2 13", "S1 S2 S3\n8 2 13\nsent 3 requests",
		"Item | :5001 | :5002 | :5003\n21 | 8 | 2 | 13", "Balance: map[S1:8 S2:2 S3:13]", "Balances of 21: [8, 2, 13]",
		"Asking for the balance on servers [1, 2, 3]\nbalances: [8 2 13]", "live nodes\nn1 n2 n3\n21: n1=8 n2=2 n3=13",
	} {
		if got := read(&Console{}, Part{Text: text + "\n> ", Item: "21", Asked: true}); got != "n1/21=8 n2/21=2 n3/21=13" {
			t.Errorf("%q: got %q", text, got)
		}
	}
}

func TestLinePatternsOfNamedItems(t *testing.T) {
	top := topology.Default()
	top.ItemNames = map[int64]string{1: "A", 2: "B"}
	balances := func(text string) (all string) {
		for _, b := range (&Console{}).Read([]Part{{Text: text, Process: "n1"}}, top).Balances {
			all += fmt.Sprintf("%s=%d ", top.ItemName(b.Item), b.Balance)
		}
		return all
	}
	for _, text := range []string{
		"client_A: 7\nclient_B: 13", "ClientA=7 ClientB=13", "A 7 B 13", "DB: [{A 7} {B 13}]", "A B\n7 13", "| A | B |\n| 7 | 13 |", "A(7), B(13)", "A - 7, B - 13",
		"A,7\nB,13", "A ..... 7\nB ..... 13", "A's balance: 7\nB's balance: 13", "balance[A]=7 balance[B]=13",
	} {
		if got := balances(text); got != "A=7 B=13 " {
			t.Errorf("%q: got %q", text, got)
		}
	}
	for _, text := range []string{"(A, B, 3)", "1: (A, B, 3)", "A,B,3", "A B 3", "A - B - 3", "A B\ndone 3", "A sends 3", "[(A, B, 3), (B, A, 1)]"} {
		if got := balances(text); got != "" {
			t.Errorf("%q: got %q", text, got)
		}
	}
}

// The result of an earlier read may be printed in the answer about another item.
func TestLateMessageDoesNotReplaceAnAnswer(t *testing.T) {
	got := read(&Console{}, Part{Text: "n1: 8\n", Item: "21"}, Part{Text: "n1: 12\nclient 21 has balance 10 on n1\n", Item: "22"})
	if got != "n1/21=8 n1/22=12" {
		t.Error(got)
	}
}

func TestWhatIsNoBalance(t *testing.T) {
	for _, line := range []string{
		"4→5: 1", "c1 | 1.n1 | n1 | 1 | 0 | view", "3 | 2 | C", "21 -> 22 (3)", "reply {Round:{21:42 Owner:1}}", "n1: 3 messages", "n4: 8", "Total balance: 30", "Sender: 21, Receiver: 22, Amount: 3",
		"n1 accepted seq 21: 7", "(21, 22, 3)", "Cluster 1: 3", "Server 1: rpc error: code = 14", "Live: [1, 2]", "Server 77: 8", "n1 : down", "n2: 12ms",
		"| Sender | Receiver | Amount |\n| 21 | 22 | 3 |", "Node 2 holds\n21: 7\n21: 10", "dial tcp 127.0.0.1:5001: connect: connection refused",
		"n1 (5001)", "n1: [2, 3]", "n1 n2 n3", "(n1, n2, 3)", "Server 1 is down\n3", "Server 1...\nwaiting\n3", "Transfer result: 1",
		"Data item (1-9000): ", "Account [1 to 3000]: 21",
	} {
		if got := read(&Console{}, Part{Text: "Server 1:\n" + line + "\n", Item: "21", Asked: true}); got != "" {
			t.Errorf("%q: got %s", line, got)
		}
	}
}

func TestNumbersAreReadWhole(t *testing.T) {
	pattern := parse(t, `balance: '(?P<node>n\d): \D*?(?P<balance>\d+)'`)
	for number, want := range map[string]string{
		"8": "8", "8.": "8", "8.00": "8", "8,00": "8", "$8": "8", "-8": "-8", "−8": "-8", "1,000": "1000", "8, and": "8",
		"8.5": "", "8,5": "", "8.05": "", "8e3": "", "8.0e+1": "", "99999999999999999999": "", ".8": "", "8/10": "", "8k": "", "8_000": "", "0x8": "", "8 000": "",
		"8-1": "", "8+1": "",
	} {
		if want != "" {
			want = "n1/21=" + want
		}
		for _, c := range []*Console{{}, pattern} {
			if got := read(c, Part{Text: "n1: 3\nn1: " + number + "\n", Item: "21"}); got != want {
				t.Errorf("%q, with a pattern %t: got %q, want %q", number, c == pattern, got, want)
			}
		}
	}
}

func TestWhoseBalances(t *testing.T) {
	for want, parts := range map[string][]Part{
		"n1/21=8":                            {{Text: "n2: {21: 5}\n"}, {Text: "n1: {21: 8}\n", Asked: true}},
		"n3/21=8":                            {{Text: "[Server 2] 21: 8\n", Process: "n3"}},
		"n3/21=7 n3/22=13":                   {{Text: "Balance: 21: 7\nping from n1\nBalance: 22: 13\n", Process: "n3"}},
		"n1/21=8 n2/21=9":                    {{Text: "n1 : 8, n2 : 9\n", Item: "21", Process: "n3"}},
		"n1/21=7 n1/220=13":                  {{Text: "[Node 1] Store: 21:7,220:13\n"}},
		"n1/21=7 n2/21=6":                    {{Text: "DB @ :7000\n21 => 7.00\nDB @ :7001\n21 => 6.00\n"}},
		"n1/1=7 n1/2=13 n2/1=7":              {{Text: "Server 1\n1: 7\n2: 13\nServer 2\n1: 7\n"}},
		"n1/21=7 n1/22=10 n2/21=10 n2/22=10": {{Text: "Modified items\nn1: {21: 7}\nn2: {}\nn3:\nunreachable\n"}},
	} {
		if got := read(&Console{}, parts...); got != want {
			t.Errorf("%v: got %q, want %q", parts, got, want)
		}
	}
}

func TestProtobufOmitsZero(t *testing.T) {
	got := read(&Console{}, Part{Text: "n1 =  ; n2 = amount:4 ;\nn3 = <nil> ;\n", Item: "21"}, Part{Text: "n1 = amount:20 ; n2 = amount:20 ;\n", Item: "22"})
	if got != "n1/21=0 n1/22=20 n2/21=4 n2/22=20" {
		t.Error(got)
	}
}

func TestErrorValuesOfFailedNodes(t *testing.T) {
	for text, want := range map[string]int{"n3: {21: -1}": 0, "n3: {21: 0, 22: 0}": 0, "n3: {21: 0, 22: 20}": 2, "n2: {21: 0, 22: 0}": 2} {
		if got := (&Console{}).ReadSet([]Part{{Text: text}}, &testset.Set{Live: []string{"n1", "n2"}}, topology.Default()).Balances; len(got) != want {
			t.Errorf("%s: got %v", text, got)
		}
	}
}

func TestUnreadTextIsQuoted(t *testing.T) {
	shown := parse(t, "prompt: 'Choice: '").Read([]Part{{Text: "<R1> ~ 8 ~\n\nMENU\n1. Next set\n2. Balance\nChoice: ", Item: "21", Asked: true}}, topology.Default())
	if shown.End != "<R1> ~ 8 ~" {
		t.Errorf("got %q", shown.End)
	}
}

func TestUTF16(t *testing.T) {
	for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
		text, err := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String("Set 2\r\nPrintBalance(21) n1 → 8\r\n")
		if got := balances(&Console{}, text, 2, 1, 2); err != nil || got != "n1/21=8" {
			t.Errorf("%q: got %q, %v", text, got, err)
		}
	}
}

// FuzzAnswer: no node gets an item of another cluster, and no text makes reading or learning panic.
func FuzzAnswer(f *testing.F) {
	for _, form := range forms[:testenv.Cases(f, len(forms))] {
		f.Add(strings.NewReplacer("№", "1", "¶", "22", "§", "13").Replace("> go\n> b ¶\n" + form + "\n> "))
	}
	top := topology.Default()
	set := &testset.Set{Number: 1, Commands: []testset.Command{{Kind: testset.Transfer, From: 21, To: 22, Amount: 3}}}
	c := parse(f, "tables: changed\nread: '(?P<item>\\d+)=(?P<balance>.)?'")
	f.Fuzz(func(t *testing.T, text string) {
		for _, b := range (&Bank{}).Record(c, set, top, []Part{{Text: text, Item: "22"}, {Text: text}}).Console.Balances {
			owner, _ := top.Items.Cluster(b.Item)
			if _, cluster, ok := top.Lookup(b.Node); !ok || cluster != owner {
				t.Fatalf("read %+v", b)
			}
		}
		if yaml := learnText(text, &Run{Sets: []*testset.Set{set}, On: []*topology.Topology{top}}).YAML("x"); parse(t, yaml).Start != "x" {
			t.Fatal(yaml)
		}
	})
}
