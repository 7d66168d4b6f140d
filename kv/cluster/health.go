package cluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// healthTimeout keeps Health within the default timeout of a Kubernetes probe.
const healthTimeout = 800 * time.Millisecond

// Ready returns nil if this node can serve all three kinds of keys, and otherwise the
// reason. It returns within a second. See [Store.Health].
func (s *Store) Ready(ctx context.Context) error {
	if h := s.Health(ctx); !h.Ready {
		return fmt.Errorf("cluster: node %d is not ready: %s", s.id, h.Problems[0])
	}
	return nil
}

// Health reports the readiness, problems and metrics of all parts of the node. A ready
// node is a member that is not leaving, accepts causal and eventual calls, and is up to
// date with the map, or with every shard of a static store. If only some placed shards
// or eventual partitions have no quorum, that is a problem, but the node is ready.
func (s *Store) Health(ctx context.Context) host.Health {
	ctx, cancel := s.rt.WithTimeout(ctx, healthTimeout)
	defer cancel()
	checks := []func(context.Context) host.Health{s.causal.Health, s.eventual.Health, s.ownHealth}
	for _, n := range s.shards.Nodes() {
		checks = append(checks, func(ctx context.Context) host.Health { return s.replicaHealth(ctx, n) })
	}
	parts := make([]host.Health, len(checks))
	_ = s.together(len(checks), func(i int) error {
		parts[i] = checks[i](ctx)
		return nil
	})
	return combine(parts)
}

// combine returns the statistics of the first part, and each problem once.
func combine(parts []host.Health) host.Health {
	var reasons, problems []string
	for _, part := range parts {
		if !part.Ready {
			reasons = append(reasons, part.Problems[0])
		}
		problems = append(problems, part.Problems...)
	}
	all := parts[0]
	all.Ready, all.Problems = len(reasons) == 0, nil
	for _, problem := range slices.Concat(reasons, problems) {
		if !slices.Contains(all.Problems, problem) {
			all.Problems = append(all.Problems, problem)
		}
	}
	return all
}

func (s *Store) replicaHealth(ctx context.Context, n *replicated.Node) host.Health {
	h := host.Health{Ready: true}
	needed := n == s.first || s.shards.Layout().Version == 0
	// In a placed store, replicas stop after a handoff, and new nodes join no static shard.
	if status, err := n.Status(); err == nil && (needed || !status.Joining) {
		h.Problems = status.Problems()
	}
	if needed {
		h.Fail(n.Ready(ctx))
	}
	return h
}

// ownHealth checks the configuration, the membership and the map.
func (s *Store) ownHealth(ctx context.Context) host.Health {
	h, p := host.Health{Ready: true}, s.plan()
	if p.Members != nil {
		h.Problems = append(h.Problems, s.progress(p))
	}
	for _, n := range p.Dead {
		h.Problems = append(h.Problems, fmt.Sprintf("node %d is presumed dead, and owns no eventual keys: restart or remove it", n.ID))
	}
	h.Problems = append(h.Problems, s.shardsWithoutMajority()...)
	h.Problems = append(h.Problems, s.lateProblems()...)
	h.Fail(s.checkMember())
	h.Fail(s.fence(ctx))
	h.Fail(s.checkSplits(ctx))
	h.Fail(s.unready())
	return h
}

// shardsWithoutMajority describes the placed shards of which this node reaches no majority.
func (s *Store) shardsWithoutMajority() (problems []string) {
	down := s.unreachable(s.memberIDs())
	for _, sh := range s.shards.Layout().Shards {
		missing := slices.DeleteFunc(slices.Clone(down), func(id machine.NodeID) bool { return !slices.Contains(sh.Nodes, id) })
		if len(missing) > 0 && 2*len(missing) >= len(sh.Nodes) {
			problems = append(problems, fmt.Sprintf("the strong keys of shard %d, from %.64q on, have no majority without the nodes %v; %s", sh.Number, sh.Span.Key, missing, lostMajority))
		}
	}
	return problems
}
