// Package bugs lists the planted bugs that one can switch on in the page. Each is a mutant of
// the simulator, with a place where it shows.
package bugs

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"net/url"

	"paxbank/site/page"
)

const header = "Set Number,Transactions,Live Nodes\n"

// fourNodes is a cluster of which two halves can be live.
const fourNodes = `clusters:
  - id: c1
    nodes: [{id: n1}, {id: n2}, {id: n3}, {id: n4}]
    first_item: 1
    last_item: 1000
initial_balance: 10
`

// walkthrough is the bank of testsets/walkthrough.yaml, as far as it matters here.
const walkthrough = `clusters:
  - id: c1
    nodes: [{id: n1}, {id: n2}, {id: n3}]
    first_item: 1
    last_item: 3000
  - id: c2
    nodes: [{id: n4}, {id: n5}, {id: n6}]
    first_item: 3001
    last_item: 5000
initial_balance: 10
balances: {1001: 100, 3001: 50}
`

// All are the bugs in the order of the page.
var All = []page.Bug{
	{Name: "abort-does-not-undo", Title: "An abort undoes nothing", Link: "file=walkthrough&set=2&line=3",
		Text:  "This build logs an abort, but does not restore the sender's balance.",
		Story: "Here the receiver's cluster has no majority, so the transfer is aborted, and the sender's money is gone."},
	{Name: "undo-applied-twice", Title: "An abort pays back twice", Link: "file=walkthrough&set=2&line=3",
		Text:  "After an abort, this build adds the amount to the sender's balance twice.",
		Story: "Here the receiver's cluster has no majority, so the transfer is aborted, and money appears from nowhere."},
	{Name: "duplicate-applied-again", Title: "A repeated request pays again", Link: "file=walkthrough&set=1&line=2&fail=n1@1700",
		Text:  "This build does not recognise a request that it has already executed.",
		Story: "Here the leader fails before it can answer. The client sends the same transfer to its successor, which moves the money a second time."},
	{Name: "decisions-not-redelivered", Title: "A new leader keeps a decision to itself", Link: "file=walkthrough&set=1&line=2&fail=n1@6600",
		Text:  "In this build a new leader does not pass on the decisions of its predecessor until the other cluster asks for them.",
		Story: "Here the leader fails right after the commit, and its successor keeps its record of the decision for ever."},
	{Name: "static-leader-lookup", Title: "The coordinator asks the wrong node", Link: "file=course&set=9&line=111",
		Text:  "This build always asks the first node of the other cluster, whichever node leads it.",
		Story: "Here that node has failed, so a transfer that could be committed is aborted."},
	{Name: "intra-ignores-locks", Title: "A transfer ignores a lock", Link: "file=course&order=together&set=4&line=48",
		Text:  "In this build a transfer within a cluster does not wait for a lock.",
		Story: "Here all commands are sent at once. A transfer to another cluster holds a part of the balance, and will be aborted. The next transfer is refused for lack of money that is there."},
	{Name: "locks-not-rebuilt", Title: "A new leader knows no locks",
		Link:  own(header+"1,\"(1001, 3001, 10)\",\n,\"(3001, 3002, 55)\",\n,(3001),\n", walkthrough) + "&set=1&line=3&fail=n1@3700,n2@3700,n4@3800&recover=n2@2000000",
		Text:  "In this build a new leader does not lock the items of prepared transfers again.",
		Story: "Here the receiver's cluster is prepared, and then its leader fails. Another transfer spends money that is not there yet. The nodes notice that their state is wrong, and stop."},
	{Name: "quorum-is-half", Title: "Half of the nodes is enough",
		Link:  own(header+"1,\"(1, 2, 3)\",\n,F(n3),\n,F(n4),\n,\"(1, 2, 4)\",\n", fourNodes) + "&set=1&line=5",
		Text:  "This build takes half of a cluster's nodes for a majority.",
		Story: "Here two of four nodes commit, although the other two could decide something else at the same time."},
}

// own returns the address of a test set that is no sample, as site/src/state.ts reads it.
func own(text, bank string) string {
	return url.Values{"text": {pack(text)}, "bank": {pack(bank)}}.Encode()
}

func pack(text string) string {
	var b bytes.Buffer
	w, _ := flate.NewWriter(&b, flate.BestCompression) // the level is valid
	w.Write([]byte(text))                              // a bytes.Buffer has no errors
	w.Close()
	return base64.RawURLEncoding.EncodeToString(b.Bytes())
}
