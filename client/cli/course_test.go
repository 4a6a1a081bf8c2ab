package cli

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"paxbank/client/judge/result"
	"paxbank/client/support/shell"
	"paxbank/internal/testenv"
)

// courseFile is a test set in the style of a course.
type courseFile struct {
	name, text string
	// bank is the bank on which the file runs as it is; "" if it is refused.
	bank string
	// warned: it runs, with a warning that names these banks.
	warned bool
	// banks are those that a refusal proposes, in order.
	banks []string
	// refused is the reason if the file runs on no bank.
	refused string
}

// nodes returns a live list.
func nodes(letter string, first, last int) string {
	var all []string
	for i := first; i <= last; i++ {
		all = append(all, fmt.Sprintf("%s%d", letter, i))
	}
	return `"[` + strings.Join(all, ", ") + `]"`
}

const (
	known3000     = "the course sbu-2024-3, 3 clusters of 3 nodes, items 1–3000 with a balance of 10, balances kept from set to set"
	knownClients  = "the course sbu-2024-1, 1 cluster of 5 nodes, items S1–S5 with a balance of 100, balances kept from set to set"
	builtIn       = "3 clusters of 3 nodes, items 1–9000 with a balance of 10, reset before each set"
	small         = "3 clusters of 3 nodes, items 1–3000 with a balance of 10, reset before each set"
	otherProtocol = "this test set is for another protocol, in which nodes may lie"
)

func courseFiles() []courseFile {
	s9, n9 := nodes("S", 1, 9), nodes("n", 1, 9)
	header, contactHeader := "Set Number,Transactions,Live Nodes\n", "Set Number,Transactions,Live Servers,Contact Servers\n"
	contacts := `"[S1, S4, S7]"`
	return []courseFile{
		// The built-in bank.
		{name: "plain", text: header + "1,\"(21, 700, 2)\"," + n9 + "\n,\"(100, 4501, 8)\",\n,F(n3),\n,(7800),\n2,\"(3001, 8, 1)\"," + n9 + "\n", bank: builtIn},
		{name: "no-header", text: "1,\"(21, 3700, 2)\"," + n9 + "\n,\"(100, 501, 8)\",\n", bank: builtIn},
		{name: "no-live-nodes", text: header + "1,\"(21, 3700, 2)\",\n,\"(100, 501, 8)\",\n", bank: builtIn},
		{name: "fault-commands", text: header + "1,\"(21, 3700, 2)\"," + n9 + "\n,F(n2),\n,LF,\n,R(n2),\n,\"(6001, 1, 2)\",\n", bank: builtIn},
		{name: "number-on-every-row", text: header + "1,\"(21, 3700, 2)\"," + n9 + "\n1,\"(22, 3701, 2)\"," + n9 + "\n2,(21)," + n9 + "\n", bank: builtIn},
		{name: "live-first", text: "Set,Live Nodes,Transactions\n1," + n9 + ",\"(21, 3700, 2)\"\n,,\"(22, 3701, 2)\"\n", bank: builtIn},
		{name: "majority-lost", text: header + "1,\"(21, 3700, 2)\",\"[n1, n2, n3, n4, n7, n8, n9]\"\n,\"(6001, 1, 2)\",\n", bank: builtIn},
		{name: "contacts-9000", text: contactHeader + "1,\"(21, 3700, 2)\"," + s9 + "," + contacts + "\n,\"(6001, 1, 2)\",,\n", bank: builtIn},
		{name: "several-in-a-cell", text: header + "1,\"(21, 3700, 2), (6001, 1, 2), F(n3)\"," + n9 + "\n", bank: builtIn},
		{name: "title", text: "Project 3 test cases,,\n" + header + "1,\"(21, 3700, 2)\"," + n9 + "\n", bank: builtIn},
		{name: "nested-live", text: header + "1,\"(21, 3700, 2)\",\"[[n1, n2, n3], [n4, n5, n6], [n7, n8, n9]]\"\n", bank: builtIn},
		{name: "three-columns", text: "Set,Sender,Receiver,Amount,Live\n1,21,3700,2," + n9 + "\n,6001,1,2,\n", bank: builtIn},
		{name: "four-transfers-poor", text: header + "1,\"(21, 3700, 20)\",\n,\"(6001, 1, 20)\",\n,\"(6002, 1, 20)\",\n,\"(6003, 1, 20)\",\n", bank: builtIn},
		{name: "half-poor", text: header + "1,\"(1, 3700, 20)\",\n,\"(2, 1, 20)\",\n,\"(3, 1, 20)\",\n,\"(4, 3001, 2)\",\n,\"(5, 1, 2)\",\n,\"(6, 1, 2)\",\n", bank: builtIn},
		{name: "one-item", text: header + "1,(21),\n", bank: builtIn},

		// Contact nodes, and 3000 items.
		{name: "contacts", text: contactHeader + "1,\"(21, 700, 2)\"," + s9 + "," + contacts + "\n,\"(100, 1501, 8)\",,\n2,\"(2100, 2700, 2)\"," + s9 + "," + contacts + "\n", banks: []string{known3000, small}},
		{name: "contacts-no-header", text: "1,\"(21, 700, 2)\"," + s9 + "," + contacts + "\n,\"(100, 2501, 8)\",,\n", banks: []string{known3000, small}},
		{name: "contacts-one-failed", text: contactHeader + "1,\"(21, 700, 2)\",\"[S2, S3, S4, S6, S7, S8, S9]\",\"[S2, S4, S7]\"\n,\"(100, 2999, 8)\",,\n", banks: []string{known3000, small}},
		{name: "contacts-intra-only", text: contactHeader + "1,\"(21, 700, 2)\"," + s9 + "," + contacts + "\n,\"(1100, 1200, 8)\",,\n", banks: []string{known3000, small}},
		{name: "contacts-4x3", text: contactHeader + "1,\"(21, 700, 2)\"," + nodes("S", 1, 12) + ",\"[S1, S4, S7, S10]\"\n,\"(100, 3501, 8)\",,\n", banks: []string{"4 clusters of 3 nodes, items 1–4000 with a balance of 10, reset before each set"}},
		{name: "contacts-3x5", text: contactHeader + "1,\"(21, 700, 2)\"," + nodes("S", 1, 15) + ",\"[S1, S6, S11]\"\n,\"(100, 2501, 8)\",,\n", banks: []string{"3 clusters of 5 nodes, items 1–3000 with a balance of 10, reset before each set"}},
		{name: "contacts-3x4", text: contactHeader + "1,\"(21, 700, 2)\"," + nodes("S", 1, 12) + ",\"[S1, S5, S9]\"\n2,\"(100, 2501, 8)\"," + nodes("S", 1, 12) + ",\"[S1, S5, S9]\"\n",
			banks: []string{"3 clusters of 4 nodes, items 1–3000 with a balance of 10, reset before each set"}},

		// More nodes.
		{name: "5x5", text: header + "1,\"(21, 3700, 2)\"," + nodes("n", 1, 25) + "\n,F(n22),\n", banks: []string{"5 clusters of 5 nodes, items 1–9000 with a balance of 10, reset before each set"}},
		{name: "12-nodes", text: header + "1,\"(21, 3700, 2)\"," + nodes("n", 1, 12) + "\n", banks: []string{"4 clusters of 3 nodes, items 1–9000 with a balance of 10, reset before each set", "3 clusters of 4 nodes, items 1–9000 with a balance of 10, reset before each set"}},
		// n4 and n8 are down: no cluster of 4 × 3 loses its majority, nor of 3 × 4; with n5 and n6
		// the second cluster of 4 × 3 does.
		{name: "12-nodes-by-quorum", text: header + "1,\"(21, 3700, 2)\",\"[n1, n2, n3, n4, n7, n8, n9, n10, n11, n12]\"\n2,\"(21, 3700, 2)\",\"[n1, n2, n3, n6, n7, n8, n9, n10, n11, n12]\"\n",
			banks: []string{"3 clusters of 4 nodes, items 1–9000 with a balance of 10, reset before each set"}},
		{name: "only-a-fault-command", text: header + "1,\"(21, 3700, 2)\",\n,F(n15),\n", banks: []string{"5 clusters of 3 nodes, items 1–9000 with a balance of 10, reset before each set", "3 clusters of 5 nodes, items 1–9000 with a balance of 10, reset before each set"}},
		{name: "one-set-larger", text: header + "1,\"(21, 3700, 2)\"," + n9 + "\n15,\"(21, 3700, 2)\"," + nodes("n", 1, 25) + "\n",
			banks: []string{"3 clusters of 3 nodes, items 1–9000 with a balance of 10; set 15: 5 clusters of 5 nodes, items 1–9000 with a balance of 10; reset before each set"}},
		{name: "more-items", text: header + "1,\"(21, 11999, 2)\"," + n9 + "\n", banks: []string{"3 clusters of 3 nodes, items 1–12000 with a balance of 10, reset before each set"}},

		// Nothing is between clusters.
		{name: "intra-only", text: header + "1,\"(21, 700, 2)\"," + n9 + "\n,\"(100, 1501, 8)\",\n", bank: builtIn, warned: true, banks: []string{small}},
		{name: "intra-in-any-case", text: header + "1,\"(21, 700, 2)\"," + n9 + "\n,\"(100, 501, 8)\",\n", bank: builtIn},
		{name: "bare-triples", text: "21,700,2\n1001,5,1\n2500,3,1\n", bank: builtIn, warned: true, banks: []string{small}},
		{name: "bare-triples-blanks", text: "21 700 2\n1001 5 1\n2500 3 1\n", bank: builtIn, warned: true, banks: []string{small}},
		{name: "tuples", text: "(21, 700, 2)\n(1001, 5, 1)\nF(n3)\n", bank: builtIn, warned: true, banks: []string{small}},
		{name: "tuples-in-groups", text: "(21, 3700, 2)\n\n(1001, 5, 1)\n", banks: []string{builtIn}},
		{name: "seven-nodes", text: header + "1,\"(21, 3700, 2)\"," + nodes("n", 1, 5) + "\n2,(21)," + nodes("n", 1, 4) + "\n", bank: builtIn, warned: true, banks: []string{"1 cluster of 5 nodes, items 1–9000 with a balance of 10, reset before each set"}},

		// Byzantine nodes.
		{name: "byzantine", text: "Set Number,Transactions,Live Nodes,Byzantine Nodes,Attack\n1,\"(A, J, 3)\"," + nodes("n", 1, 7) + ",[n7],[crash]\n,\"(C, D, 1)\",,,\n", refused: otherProtocol},
		{name: "byzantine-no-header", text: "1,\"(A, J, 3)\"," + nodes("n", 1, 7) + ",[n7],\"[dark(n1), time]\"\n,\"(C, D, 1)\",,,\n", refused: otherProtocol},
		{name: "byzantine-contacts", text: "1,\"(1, 1500, 3)\"," + nodes("S", 1, 12) + ",\"[S1, S5, S9]\",[S2]\n,\"(100, 700, 1)\",,,\n", refused: otherProtocol},

		// Clients with names.
		{name: "letters", text: header + "1,\"(A, J, 3)\"," + nodes("n", 1, 5) + "\n,\"(C, D, 1)\",\n,LF,\n2,\"(B, E, 1)\"," + nodes("n", 1, 5) + "\n", banks: []string{"the course sbu-2025-1, 1 cluster of 5 nodes, items A–J with a balance of 10, balances kept from set to set", "1 cluster of 5 nodes, items A–J with a balance of 10, reset before each set"}},
		{name: "letters-3x3", text: header + "1,\"(A, J, 3)\"," + n9 + "\n", banks: []string{"1 cluster of 9 nodes, items A–J with a balance of 10, reset before each set"}},
		{name: "clients-of-nodes", text: header + "1,\"(S1, S2, 30)\"," + nodes("S", 1, 5) + "\n,\"(S2, S3, 90)\",\n,\"(S3, S4, 50)\",\n,\"(S4, S1, 40)\",\n,\"(S1, S3, 20)\",\n", banks: []string{knownClients, "1 cluster of 5 nodes, items S1–S5 with a balance of 100, reset before each set"}},
		{name: "clients-of-nodes-little-money", text: header + "1,\"(S1, S2, 3)\"," + nodes("S", 1, 5) + "\n,\"(S2, S5, 1)\",\n", banks: []string{knownClients, "1 cluster of 5 nodes, items S1–S5 with a balance of 10, reset before each set"}},
		{name: "letters-without-nodes", text: header + "1,\"(A, B, 3)\",\n,\"(B, C, 1)\",\n", banks: []string{"the course sbu-2025-1, 1 cluster of 5 nodes, items A–J with a balance of 10, balances kept from set to set", "1 cluster of 5 nodes, items A–C with a balance of 10, reset before each set"}},
		{name: "names", text: header + "1,\"(ann, bob, 3)\"," + nodes("n", 1, 3) + "\n,(bob),\n", banks: []string{"1 cluster of 3 nodes, items ann–bob with a balance of 10, reset before each set"}},

		// Too little money.
		{name: "poor", text: header + "1,\"(1, 4000, 20)\",\n,\"(2, 5000, 80)\",\n,\"(3, 6000, 20)\",\n,\"(3, 4, 20)\",\n,\"(4, 3001, 30)\",\n", banks: []string{"3 clusters of 3 nodes, items 1–9000 with a balance of 100, reset before each set"}},
		{name: "poor-and-more-nodes", text: header + "1,\"(1, 4000, 20)\"," + nodes("n", 1, 25) + "\n,\"(2, 5000, 80)\",\n,\"(3, 6000, 20)\",\n,\"(3, 4, 20)\",\n,\"(4, 3001, 30)\",\n",
			banks: []string{"5 clusters of 5 nodes, items 1–9000 with a balance of 100, reset before each set"}},
	}
}

// encodings are the ways in which spreadsheets and editors save the same file.
var encodings = map[string]func(string) string{
	"":          func(s string) string { return s },
	"-bom-crlf": func(s string) string { return "\ufeff" + strings.ReplaceAll(s, "\n", "\r\n") },
	"-smart-quotes": func(s string) string {
		return strings.ReplaceAll(regexp.MustCompile(`"([^"]*)"`).ReplaceAllString(s, "“$1”"), "“”", "")
	},
	"-more-commas": func(s string) string {
		if !strings.Contains(s, "\"") {
			return s
		}
		return regexp.MustCompile(`(.)\n`).ReplaceAllString(s, "$1,,,\n")
	},
	"-no-newline": func(s string) string { return strings.TrimRight(s, "\n") },
}

// client runs a command line in the test's process.
func client(t *testing.T, args ...string) (code int, output string) {
	t.Helper()
	stdout, stderr := create(t, filepath.Join(t.TempDir(), "stdout")), create(t, filepath.Join(t.TempDir(), "stderr"))
	defer stdout.Close()
	defer stderr.Close()
	code = execute(args, os.Stdin, stdout, stderr)
	data, err := os.ReadFile(stderr.Name())
	if err != nil {
		t.Fatal(err)
	}
	return code, string(data)
}

var suggested = regexp.MustCompile(`(?m)(?:^  (.*):\n    |If that is its bank:\n    )(\S+ check .*)$`)

// Test sets of courses run on the bank that they are for, or the output has command lines that
// choose it, which work.
func unwrapped(output string) string { return strings.ReplaceAll(output, "\n  ", " ") }

func TestCourseFiles(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	suffixes := slices.Sorted(maps.Keys(encodings))[1:]
	for i, c := range courseFiles() {
		for _, suffix := range []string{"", suffixes[i%len(suffixes)]} {
			encode := encodings[suffix]
			name := c.name + suffix + ".csv"
			if err := os.WriteFile(name, []byte(encode(c.text)), 0o644); err != nil {
				t.Fatal(err)
			}
			code, output := client(t, "check", "--quiet", name)
			if runs := strings.HasPrefix(unwrapped(output), "Default bank: "+c.bank+"\n"); runs != (c.bank != "") || runs != (code == result.ExitPass) {
				t.Errorf("%s: exit code %d, want the bank %q\n%s", name, code, c.bank, output)
				continue
			}
			if !strings.Contains(output, c.refused) {
				t.Errorf("%s: want %s, got\n%s", name, c.refused, output)
			}
			found := suggested.FindAllStringSubmatch(output, -1)
			if len(found) != len(c.banks) {
				t.Errorf("%s: %d command lines, want %d:\n%s", name, len(found), len(c.banks), output)
				continue
			}
			for i, m := range found {
				want := c.banks[i]
				if m[1] != "" && m[1] != want && m[1] != "all of it is set 1" {
					t.Errorf("%s: proposed for %q, want %q", name, m[1], want)
				}
				if course, bank, ok := strings.Cut(want, ", "); ok && strings.HasPrefix(course, "the course ") {
					want = bank
				}
				words, err := shell.Split(m[2])
				if err != nil {
					t.Fatalf("%s: %s: %v", name, m[2], err)
				}
				code, output := client(t, words[1:]...)
				if code != result.ExitPass || !strings.Contains(unwrapped(output), "): "+want+"\n") || strings.Contains(output, "If that is its bank") {
					t.Errorf("%s: exit code %d of %s, want the bank %q\n%s", name, code, m[2], want, output)
				}
			}
		}
	}
}
