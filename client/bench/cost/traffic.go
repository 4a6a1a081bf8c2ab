package cost

import (
	"fmt"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"paxbank/internal/trace"
)

// Window is what the nodes sent each other in some time.
type Window struct {
	Length time.Duration
	// Sent are gRPC messages and, without a method, pieces of other protocols.
	Sent []trace.Sent
	// Starts are the times at which transfers began, ascending.
	Starts []time.Duration
}

// Figures are the cost of one transfer, or of one idle second. What is not known is nil.
type Figures struct {
	Delays   *Range `json:"delays,omitempty"`
	Messages *Range `json:"messages,omitempty"`
	Bytes    *Range `json:"bytes,omitempty"`
}

// kind is what tells a heartbeat from other messages without knowing the protocol.
type kind struct {
	from, to, method string
	form, asked      string // of the message and, for an answer, of its request
}

// tally counts messages and their bytes.
type tally struct{ messages, bytes float64 }

const (
	// sizeStep is how much sizes may differ within a kind. The counters in a message grow.
	sizeStep = 16
	// formDepth is how deep nested messages are compared: an envelope, its list, and the choice of a type.
	formDepth = 3
)

// fieldsOf returns the numbers of the fields in a Protobuf message, as far as it can be read as one.
func fieldsOf(body []byte, depth int) (form string) {
	for depth > 0 {
		number, wire, length := protowire.ConsumeField(body)
		if length < 0 {
			break
		}
		form += fmt.Sprint(number, " ")
		if wire == protowire.BytesType {
			nested, _ := protowire.ConsumeBytes(body[protowire.SizeTag(number):]) // nothing, if it cannot be read
			form += "(" + fieldsOf(nested, depth-1) + ")"
		}
		body = body[length:]
	}
	return form
}

// kinds returns the kind of each message.
func (w Window) kinds() (kinds []kind) {
	asked := map[uint64]string{}
	inCall := map[uint64]int{}
	for _, s := range w.Sent {
		inCall[s.Call]++
	}
	for _, s := range w.Sent {
		k := kind{from: s.From, to: s.To, method: s.Method, form: fmt.Sprint(s.Size/sizeStep, s.Answer, fieldsOf(s.Body, formDepth))}
		// The answers to a heartbeat and to a proposal often look alike.
		if unary := inCall[s.Call] == 2; unary {
			k.asked, asked[s.Call] = asked[s.Call], k.form
		}
		kinds = append(kinds, k)
	}
	return kinds
}

func (w Window) byKind() map[kind]tally {
	all := map[kind]tally{}
	for i, k := range w.kinds() {
		all[k] = tally{all[k].messages + 1, all[k].bytes + float64(w.Sent[i].Size)}
	}
	return all
}

// spread returns by how many messages the transfers of a window differ, other than heartbeats. A protocol sends the same
// for each. A node that was held up makes others send again, or lets messages travel together.
func (w Window) spread(heartbeats map[kind]float64) float64 {
	counts := make([]float64, max(len(w.Starts), 1))
	for i, k := range w.kinds() {
		if heartbeats[k] == 0 {
			begun, _ := slices.BinarySearch(w.Starts, time.Duration(w.Sent[i].Time+1)*time.Microsecond)
			counts[max(begun-1, 0)]++
		}
	}
	return slices.Max(counts) - slices.Min(counts)
}

// Traffic returns the mean messages and bytes of the transfers in a window, which all took the same way. Heartbeats
// are what the bank also sends in the idle windows. They are taken out kind by kind, since many banks send fewer
// of them while there is work. If the transfers differ, all of them may be off by as much, which gives a range.
func Traffic(busy Window, transfers float64, idle ...Window) Figures {
	heartbeats := map[kind]float64{} // that the busy window would have had without transfers
	for _, w := range idle {
		for k, seen := range w.byKind() {
			heartbeats[k] = max(heartbeats[k], seen.messages*float64(busy.Length)/float64(w.Length))
		}
	}
	var sum tally
	grpc := true
	for k, seen := range busy.byKind() {
		grpc = grpc && k.method != ""
		further := seen.messages - heartbeats[k]
		// Timers are not exact. Transfers that also use a heartbeat's kind add about one for each.
		if heartbeats[k] == 0 || further >= transfers/2 {
			sum.messages += math.Round(further) // whole numbers add up alike in any order
			sum.bytes += math.Round(further * seen.bytes / seen.messages)
		}
	}
	spread, size := busy.spread(heartbeats), sum.bytes/max(sum.messages, 1)
	f := Figures{Bytes: around(math.Round(sum.bytes/transfers), spread*size)}
	if grpc {
		f.Messages = around(sum.messages/transfers, spread)
	}
	return f
}

// PerSecond returns all messages and bytes of a window, per second.
func (w Window) PerSecond() Figures { return Traffic(w, w.Length.Seconds()) }

// around returns the whole numbers within some doubt of a mean.
func around(mean, doubt float64) *Range {
	return &Range{max(0, math.Floor(mean-doubt)), math.Ceil(mean + doubt)}
}

func exactly(v float64) *Range { return &Range{v, v} }

// Specified returns the cost of the protocol in docs/reference/bench.md, for clusters of n nodes.
func Specified(n int) (intra, cross Figures) {
	followers := float64(n - 1)
	// A log entry takes a round trip. Each follower gets a proposal, answers it, and is told of the commit.
	delays, messages := 2*min(followers, 1), 3*followers
	// Across clusters the answer waits for three of five entries, and for two round trips between the leaders.
	intra = Figures{Delays: exactly(delays), Messages: exactly(messages)}
	cross = Figures{Delays: exactly(3*delays + 4), Messages: exactly(5*messages + 4)}
	return intra, cross
}
