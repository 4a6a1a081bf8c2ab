package bank

import (
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"paxbank/internal/testenv/seeded"
	"paxbank/server/ids"
)

func TestShortEncodingDecodesLikeTheLongOne(t *testing.T) {
	seeded.Check(t, func(t *rapid.T) {
		number := func(name string) uint64 { return rapid.Uint64().Draw(t, name) }
		e := Entry{Kind: KindTransfer, DoneBelow: number("done"), PeerSeq: number("version"), Since: number("since")}
		e.Txn.Client, e.Txn.Timestamp = number("client"), number("timestamp")
		e.Transfer = ids.Transfer{From: int64(number("from")), To: int64(number("to")), Amount: int64(number("amount"))}
		spoilers := []func(){
			func() {}, func() { e.Kind = KindTombstone }, func() { e.Phase = PhasePrepare }, func() { e.Role = RoleCoordinator },
			func() { e.Seq = 3 }, func() { e.Peer = 1 }, func() { e.Txn.Number = 1 }, func() { e.Age.Number = 1 },
		}
		spoiler := rapid.SampledFrom([]int{0, 0, 0, 1, 2, 3, 4, 5, 6, 7}).Draw(t, "spoiler")
		spoilers[spoiler]()

		short, long := e.AppendShort(nil), e.Append(nil)
		if isShort := len(short) < len(long); isShort != (spoiler == 0) {
			t.Fatalf("%+v takes %d bytes instead of %d", e, len(short), len(long))
		}
		used := Entry{Peer: 2, Age: ids.Age{Number: 9}, Txn: ids.Txn{Number: 9}, Role: RoleParticipant, FilterPages: 1}
		got, want := used, used
		if got.Decode(5, ballot1, short) != nil || want.Decode(5, ballot1, long) != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("got %+v, want %+v", got, want)
		}
	})
}

func TestDamagedShortEntryIsRefused(t *testing.T) {
	e := Entry{Kind: KindTransfer, Transfer: ids.Transfer{From: 300, To: 2, Amount: 1}, Since: 1000}
	whole := e.AppendShort(nil)
	for size := range len(whole) {
		if e.Decode(5, ballot1, whole[:size]) == nil {
			t.Errorf("%d of %d bytes are accepted", size, len(whole))
		}
	}
	if e.Decode(5, ballot1, append(whole, 0)) == nil {
		t.Error("a further byte is accepted")
	}
}
