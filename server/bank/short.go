package bank

import (
	"encoding/binary"
	"fmt"

	"paxbank/server/ids"
)

// Under load, copying and writing the bytes of entries is a node's largest cost. Most entries are transfers within the
// cluster, and most fields of those are zero or small. Their short encoding takes a third of the fixed-width one.

// shortTransfer begins the short encoding, in the place of the kind. The phase follows, as in every entry.
const shortTransfer = 0x80 | byte(KindTransfer)

// shortHead is the size of these two bytes, the client and the timestamp.
const shortHead = 2 + 8 + 8

// AppendShort is Append, with the short encoding for an entry that has one. Only servers that know Format read that.
func (e *Entry) AppendShort(b []byte) []byte {
	isPlainTransfer := e.Kind == KindTransfer && e.Phase == PhaseNone && e.Role == RoleNone
	hasOnlyShortFields := e.Seq == 0 && e.Peer == 0 && e.Txn == ids.Txn{Request: e.Txn.Request} && e.Age == ids.Age{}
	if !isPlainTransfer || !hasOnlyShortFields {
		return e.Append(b)
	}

	b = append(b, shortTransfer, byte(PhaseNone))
	b = order.AppendUint64(b, e.Txn.Client)
	b = order.AppendUint64(b, e.Txn.Timestamp)
	b = binary.AppendUvarint(b, e.Txn.Timestamp-e.DoneBelow)
	b = binary.AppendUvarint(b, e.PeerSeq)
	b = binary.AppendUvarint(b, uint64(e.Transfer.From))
	b = binary.AppendUvarint(b, uint64(e.Transfer.To))
	b = binary.AppendUvarint(b, uint64(e.Transfer.Amount))
	return binary.AppendUvarint(b, e.Since)
}

func (e *Entry) decodeShort(index uint64, origin ids.Ballot, b []byte) error {
	if len(b) < shortHead || b[1] != byte(PhaseNone) {
		return fmt.Errorf("entry %d: a short transfer has a damaged head", index)
	}
	var numbers [6]uint64
	rest := b[shortHead:]
	for i := range numbers {
		number, size := binary.Uvarint(rest)
		if size <= 0 {
			return fmt.Errorf("entry %d: a short transfer has a damaged number", index)
		}
		numbers[i], rest = number, rest[size:]
	}
	if len(rest) > 0 {
		return fmt.Errorf("entry %d: %d bytes follow a short transfer", index, len(rest))
	}

	// Every replica decodes every entry, so the fields are written in place.
	*e = Entry{Ended: e.Ended[:0]}
	e.Index, e.Origin, e.Kind, e.Seq = index, origin, KindTransfer, index
	e.Txn.Client, e.Txn.Timestamp = order.Uint64(b[2:]), order.Uint64(b[10:])
	e.DoneBelow, e.PeerSeq, e.Since = e.Txn.Timestamp-numbers[0], numbers[1], numbers[5]
	e.Transfer = ids.Transfer{From: int64(numbers[2]), To: int64(numbers[3]), Amount: int64(numbers[4])}
	return nil
}
