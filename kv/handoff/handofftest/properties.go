package handofftest

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/twopc"
)

// The properties, and then the reachability goals.
const (
	oneServer     = "only the listed shard serves a key"
	latestValue   = "reads return the latest value"
	nothingIsLost = "no value is lost or resurrected"
	neverBack     = "revisions and eras never go back"
	atomic        = "transactions are atomic"
	allEnd        = "all handoffs end, and leave nothing"

	handedOff   = "a write reaches a shard that a handoff created"
	drains      = "a source waits for a branch of a committed transaction"
	lateFreeze  = "a source can still freeze for an aborted handoff"
	retiredHome = "a retired home has a decision"
	catchesUp   = "a pass deletes a key that an earlier one has copied"
	goneHome    = "a branch outlives its home"
)

func (c config) properties() []explore.Property {
	eachKey := func(name string, check func(s *store, k, owner int) error) explore.Property {
		return explore.Property{Name: name, Holds: func(w *explore.World) (err error) {
			s := storeOf(w.Nodes[0])
			for k := range s.values {
				if err = check(s, k, owner(s.directory(), k+1)); err != nil {
					return fmt.Errorf("key %d: %w", k+1, err)
				}
			}
			return nil
		}}
	}
	all := []explore.Property{
		eachKey(oneServer, (*store).oneServer), eachKey(latestValue, (*store).latestValue), eachKey(nothingIsLost, (*store).nothingIsLost),
		eachKey(neverBack, (*store).neverBack), eachKey(atomic, (*store).atomic), eachKey(allEnd, (*store).allEnd),
	}
	all[len(all)-1].Kind = explore.Eventually
	for _, name := range c.goals {
		all = append(all, props.Goal(name, func(w *explore.World) bool {
			s := storeOf(w.Nodes[0])
			return slices.ContainsFunc(s.numbers, func(n int) bool { return goals[name](s, n, s.shards[n]) })
		}))
	}
	return all
}

func (s *store) oneServer(k, owner int) error {
	for _, n := range s.numbers {
		if r := s.shards[n]; n != owner && (accepts(r.looks[k]) || r.recalls[k]) {
			return fmt.Errorf("the directory lists shard %d, but shard %d is %s and accepts reads", owner, n, r.phase)
		}
	}
	return nil
}

func (s *store) latestValue(k, _ int) error {
	for _, n := range s.numbers {
		if a, got := s.shards[n].looks[k], 0; a.Outcome == shard.Done {
			for _, p := range a.Keys.Results[0].Pairs {
				got = number(p.Value)
			}
			if got != s.values[k] {
				return fmt.Errorf("shard %d returns %d, expected %d", n, got, s.values[k])
			}
		}
	}
	return nil
}

// committed returns the branches of a shard whose transactions have committed.
func (s *store) committed(r *replica) []shard.Branch {
	return slices.DeleteFunc(r.Branches(), func(b shard.Branch) bool { return s.clients[b.Txn.Number-1].stage != "done" })
}

func (s *store) nothingIsLost(k, owner int) error {
	got := number(s.shards[owner].pairs[k].Value)
	for _, b := range s.committed(s.shards[owner]) {
		if o := b.Part.Txn.Then[0]; number(o.Key) == k+1 {
			got = number(o.Value)
		}
	}
	if got != s.values[k] {
		return fmt.Errorf("the listed shard %d has %d, expected %d", owner, got, s.values[k])
	}
	return nil
}

func (s *store) neverBack(k, owner int) error {
	if got := (mark{s.shards[owner].Keys().Revision(), s.shards[owner].Era()}); got != s.marks[k] {
		return fmt.Errorf("shard %d has %+v after %+v", owner, got, s.marks[k])
	}
	return nil
}

// atomic requires that no decision in flight to a branch contradicts its client.
func (s *store) atomic(_, owner int) error {
	for _, b := range s.shards[owner].Branches() {
		stage := s.clients[b.Txn.Number-1].stage
		for _, m := range s.sent {
			if m.to != owner || m.action != "Deliver" {
				continue
			}
			if d, is := m.forShard().(shard.Deliver).Message.(twopc.Decision); is && d.Txn == b.Txn && (d.Outcome == twopc.Committed) != (stage == "done") {
				return fmt.Errorf("operation %d is %s, but its branch gets %v", b.Txn.Number, stage, m)
			}
		}
	}
	return nil
}

func (s *store) allEnd(_, owner int) error {
	d, r := s.directory(), s.shards[owner]
	if len(d.Handoffs)+len(d.Retired)+len(r.Errands()) > 0 || r.phase != "serving" {
		return fmt.Errorf("shard %d is %s with %d recovery tasks, and the directory has %d handoffs and %d retired shards",
			owner, r.phase, len(r.Errands()), len(d.Handoffs), len(d.Retired))
	}
	return nil
}

// goals are reached if they hold for some shard.
var goals = map[string]func(s *store, n int, r *replica) bool{
	handedOff: func(s *store, n int, r *replica) bool {
		return n >= shard.MaxShards && r.phase == "serving" && r.Keys().Revision() > r.Keys().Compacted()
	},
	drains: func(s *store, _ int, r *replica) bool { return r.phase == "draining" && len(s.committed(r)) > 0 },
	lateFreeze: func(s *store, n int, _ *replica) bool {
		return slices.ContainsFunc(s.timers, func(m move) bool {
			return m.action == "Freeze" && s.directory().Gone(m.forShard().(shard.Freeze).Handoff)
		})
	},
	catchesUp: func(s *store, n int, r *replica) bool {
		return r.phase == "filling" && slices.ContainsFunc(s.acked, func(m move) bool {
			return m.to == n && m.since > 0 && m.key != 0 && m.key != final && r.pairs[m.key-1].Key == ""
		})
	},
	retiredHome: func(_ *store, _ int, r *replica) bool { return r.phase == "retired" && len(r.Decisions()) > 0 },
	goneHome: func(s *store, _ int, r *replica) bool {
		return slices.ContainsFunc(r.Branches(), func(b shard.Branch) bool { return s.directory().Gone(shard.OfNode(b.Txn.Coordinator)) })
	},
}
