package runner

import "paxbank/client/record"

// SetLive only asks a node to play dead. Where the nodes use links, these also put it out of reach.

// enforce puts nodes out of reach, until setNodeLive connects them. It comes before SetLive(false),
// since a node that is warned of its failure could hand its state to another.
func (s *setRun) enforce(ids []string) {
	for _, id := range ids {
		if s.failedSome = true; s.linked {
			s.opt.Links.Fail(id)
		}
	}
}

// endEnforcement brings all nodes within reach again, so that a failure in one set costs nothing in a fresh one.
func (s *setRun) endEnforcement() {
	if s.opt.Links == nil {
		return
	}
	for _, id := range s.nodes {
		s.opt.Links.Recover(id)
	}
}

// enforcement says whether the failed nodes of the set were really out of reach, or returns nil if none failed.
func (s *setRun) enforcement() *record.Enforcement {
	leaked := s.linked && s.opt.Links.Leaked()
	switch {
	case !s.failedSome:
		return nil
	case !s.linked && s.opt.Links != nil:
		return &record.Enforcement{Why: "the set is so long that the messages between nodes do not pass through paxbank"}
	case !s.linked:
		return &record.Enforcement{Why: "the messages between nodes do not pass through paxbank"}
	case leaked:
		return &record.Enforcement{Why: "the nodes use TLS or another protocol than gRPC, whose messages cannot be taken out one by one"}
	case len(s.nodes) > 1 && !s.usesLinks():
		return &record.Enforcement{Why: "the nodes do not use the addresses that Configure gave them"}
	case s.opt.Elsewhere != nil:
		if why := s.opt.Elsewhere(); why != "" {
			return &record.Enforcement{Cut: true, Why: clipText(why)}
		}
	}
	return &record.Enforcement{Enforced: true}
}
