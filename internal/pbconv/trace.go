package pbconv

import (
	"paxbank/internal/trace"
	pb "paxbank/proto/paxbank/v1"
)

// EventsToProto converts an event of a node.
func EventsToProto(e *trace.Event) *pb.TraceEvent {
	return &pb.TraceEvent{
		TimeUs: e.Time, Kind: string(e.Kind), Peer: e.To, Message: string(e.Message), Number: e.Number,
		ClientId: e.Client, Timestamp: e.Timestamp, Index: e.Index, LastIndex: e.Last, Seq: e.Seq, Phase: e.Phase,
		Item: e.Item, BalanceBefore: e.Before, BalanceAfter: e.After, Text: e.Text, On: e.On,
	}
}

// EventsFromProto is the inverse of ToProto. clip shortens texts, since any program can be a node.
func EventsFromProto(p *pb.TraceEvent, clip func(string) string) trace.Event {
	return trace.Event{
		Time: p.GetTimeUs(), Kind: trace.Kind(clip(p.GetKind())), To: clip(p.GetPeer()), Message: trace.Message(clip(p.GetMessage())), Number: p.GetNumber(),
		Client: p.GetClientId(), Timestamp: p.GetTimestamp(), Index: p.GetIndex(), Last: p.GetLastIndex(), Seq: p.GetSeq(), Phase: clip(p.GetPhase()),
		Item: p.GetItem(), Before: p.GetBalanceBefore(), After: p.GetBalanceAfter(), Text: clip(p.GetText()), On: p.GetOn(),
	}
}
