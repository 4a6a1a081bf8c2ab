// Package links stands between the nodes of a bank. Each node X is given, for each other node
// Y, the address of a listener of this program, which forwards to Y. So messages between nodes
// can be held up, lost and looked at, whatever language the nodes are written in.
//
//	l, err := links.New(topology, links.Options{})
//	defer l.Close()
//	control.Configure(…, l.Topology("n1"))        // what n1 is told: its peers are at l
//	l.Cut("n1", "n2", "line 7")                   // n1 cannot call n2; n2 can call n1
//	l.SetLatency(0, 50*time.Millisecond)          // between clusters
//	l.Heal("line 7")                              // ends what this reason has caused
//
// The link n1 → n2 is for connections that n1 opens, with the answers on them. A cut link
// swallows: connections stay open, new ones are accepted, and nothing passes. When the last
// reason for the cut ends, these connections are closed. Their nodes reconnect at once, since
// they have seen no failed attempt that would make them wait.
//
// HTTP/2 without TLS is forwarded frame by frame. A delay holds requests and answers; frames
// about the connection itself overtake them, since a held window update would stop the other
// direction too. Other protocols, and TLS, are forwarded as bytes.
package links
