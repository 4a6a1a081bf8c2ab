package grpcopts

import "fmt"

// OwnTopology is a header of the answer to Control.Status. A node that was started with a
// topology file sends the Fingerprint of that file in it. Such a node takes a Configure
// without a topology for one with that of its file.
const OwnTopology = "paxbank-own-topology"

// BankSize is a header of the answer to Control.Status. A configured node sends the number of nodes of its bank in it:
// those of its topology file, or else those of the last Configure.
const BankSize = "paxbank-bank-size"

// Unused is a header of the answer to Control.Status. A node that has stored an epoch, and is not configured again yet,
// sends it if it knows that it has no changed balance.
const Unused = "paxbank-unused"

// Fingerprint formats that of a topology for a header.
func Fingerprint(hash uint64) string { return fmt.Sprintf("%016x", hash) }
