package traffic

// The milliseconds between two transfers while faults last. They then last for about 3 s, or for 11 s, which is longer than
// the timeouts that banks usually have.
const usualPace, longPace = 80, 320

// round lets faults strike a burst of transfers, and ends them under traffic too.
func (s *script) round(strikes []strike, pace int) {
	s.pool++
	for _, f := range strikes {
		s.addRows(f.before, f.shard)
	}
	s.burst()
	for _, f := range strikes {
		s.addRows(f.begin, f.shard)
		f.disturbed = true
	}
	s.stream(22, pace)
	for _, f := range strikes {
		if f.replaces {
			s.useSuccessor(f.shard)
		}
	}
	s.stream(12, pace)
	for _, f := range strikes {
		if f.second != "" {
			s.burst()
			s.addRows(f.second, f.shard)
			s.stream(22, pace)
		}
	}
	for _, f := range strikes {
		s.addRows(f.end, f.shard)
	}
	s.stream(12, 20) // these meet nodes that have not caught up
	for _, f := range strikes {
		f.disturbed = false
	}
	s.add(idle)
}

// useSuccessor lets a fault last until even a slow bank has elected. Then the old leader is asked for what only the new one
// knows. The items of the stream would mostly be locked there.
func (s *script) useSuccessor(one *shard) {
	s.addRows("Wait(leader C.followers) within 8s", one)
	sender := s.demand(one, 4, one, 5)
	s.add("Start(%s) at %s.leader within 5s", s.bank.ItemName(sender), one.id)
}

// serveUnderCuts demands transfers of the majorities: first while a node of each cluster is out of reach, and then while a
// whole cluster is. Under a Hold any request may fail, so these faults are partitions.
func (s *script) serveUnderCuts() {
	s.demandAcross() // the coordinators learn of the leaders that they are to lose
	cuts := [maxClusters]string{"P(C.leader | *)", "P(C.follower1 | *)", "P(C.leader | C.followers)"}
	uncut := len(s.commands)
	for i, one := range s.shards {
		if one.survivesOne() {
			s.addRows(cuts[i], one)
		}
	}
	if len(s.commands) > uncut {
		s.demandWithin()
		s.demandAcross()
		s.add("H")
	}
	if len(s.shards) > 1 {
		s.addRows("P(C | OTHERS)", s.shards[0])
		s.demandWithin()
		s.add("H")
	}
}
