package doctor

import (
	"context"
	"errors"
	"maps"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// configuring checks Configure with invalid requests, and with the current configuration.
func (s *suite) configuring(ctx context.Context) error {
	_, idle := s.prepare(ctx)
	if errors.Is(idle, errSetup) {
		return idle
	}
	if s.findings[configures].Result == Missing {
		return errors.New("the nodes do not implement Configure")
	}
	if idle == nil {
		if err := s.configureAgain(ctx); err != nil {
			return err
		}
	}
	n := s.nodes[0]
	for _, c := range []struct {
		what, id string
		epoch    uint64
	}{
		{"a node id that the topology does not have", "no-such-node", s.epoch + 1},
		{"epoch 0", n.id, 0},
	} {
		if _, err := s.configure(ctx, n, c.id, c.epoch); status.Code(err) != codes.InvalidArgument {
			s.wrong(configuresWrong, "Configure of node %s with %s: %s", n.id, c.what, errorText(err))
		}
	}
	s.ok(configuresWrong)
	return idle
}

// configureAgain checks that the current configuration changes nothing.
func (s *suite) configureAgain(ctx context.Context) error {
	if _, err := s.awaitIdle(ctx); err != nil {
		return err
	}
	if err := s.reconfigure(ctx); err != nil {
		s.callFailed(configuresTwice, "Configure with the node's own topology and epoch", err)
	} else {
		s.checkContinued(ctx, configuresTwice, s.from, s.top.Balance(s.from)-1)
	}
	s.ok(configuresTwice)
	return nil
}

// checkContinued checks that the nodes are disconnected and have kept their state: once
// live, the first cluster has this balance of an item.
func (s *suite) checkContinued(ctx context.Context, p id, item, balance int64) {
	for _, n := range s.nodes {
		if st, err := n.status(ctx); err != nil {
			s.callFailed(p, "Status of node "+n.id, err)
		} else if st.GetLive() || st.GetEpoch() != s.epoch {
			s.wrong(p, "node %s is in epoch %d, live %t; want epoch %d, disconnected", n.id, st.GetEpoch(), st.GetLive(), s.epoch)
		}
	}
	if err := s.connectAll(ctx, s.nodes); err != nil {
		s.callFailed(p, "SetLive(true)", err)
		return
	}
	if err := s.leaders(ctx); err != nil {
		s.wrong(p, "after SetLive(true): %v", err)
		return
	}
	if d := s.balanceError(ctx, 0, item, balance); d != "" {
		s.wrong(p, "%s", d)
	}
}

// printing checks the balances that Inspect returns after transfers.
func (s *suite) printing(ctx context.Context) error {
	if _, err := s.prepare(ctx); err != nil {
		return err
	}
	changed := map[int64]int64{s.from: s.top.Balance(s.from) - 1, s.to: s.top.Balance(s.to) + 1}
	if len(s.items) > 1 {
		far := s.items[1][0]
		if _, committed := s.transferOne(ctx, crosses, 0, s.from, far); committed {
			changed[s.from]--
			changed[far] = s.top.Balance(far) + 1
		}
	}
	if _, err := s.awaitIdle(ctx); err != nil {
		return err
	}
	for _, n := range s.nodes {
		s.database(ctx, n, changed)
		s.balances(ctx, n, changed)
	}
	s.ok(database)
	s.ok(balances)
	return nil
}

func (s *suite) database(ctx context.Context, n *node, changed map[int64]int64) {
	have, err := n.database(ctx)
	if err != nil {
		s.callFailed(database, "Database of node "+n.id, err)
		return
	}
	for _, item := range slices.Sorted(maps.Keys(changed)) {
		want := changed[item]
		if c, _ := s.top.Items.Cluster(item); c != n.cluster {
			continue
		}
		if b, ok := have[item]; !ok {
			s.wrong(database, "Database of node %s does not list item %d, which a transfer changed", n.id, item)
		} else if b != want {
			s.wrong(database, "Database of node %s: item %d holds %d, want %d", n.id, item, b, want)
		}
	}
}

func (s *suite) balances(ctx context.Context, n *node, changed map[int64]int64) {
	for c := range s.items {
		for _, item := range s.items[c] {
			want, ok := changed[item]
			if !ok {
				want = s.top.Balance(item)
			}
			switch b, listed, err := n.balance(ctx, item); {
			case err != nil:
				s.callFailed(balances, "Balance of node "+n.id, err)
			case listed != (c == n.cluster):
				s.wrong(balances, "Balance of node %s, asked for item %d of %s: listed %t", n.id, item, s.top.Clusters[c].ID, listed)
			case listed && b != want:
				s.wrong(balances, "Balance of node %s: item %d holds %d, want %d", n.id, item, b, want)
			}
		}
	}
}
