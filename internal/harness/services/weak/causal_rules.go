package weak

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/harness/services/steps"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

var (
	markOffer = sched.NewMark("causal: a node serves a part of an image")
	markPart  = sched.NewMark("causal: a part of an image arrives")
)

// causalRules checks the steps of a node against the updates of all nodes.
type causalRules struct {
	*steps.Node
	cluster *causalCluster
	disk    *causal.Replica
	peers   []machine.NodeID
	batches int
}

func (c *causalCluster) watch(n *steps.Node) steps.Rules {
	r := &causalRules{Node: n, cluster: c, disk: n.Durable.(*causal.Replica)}
	r.peers = slices.DeleteFunc(c.Run.Members(), func(id machine.NodeID) bool { return id == n.ID })
	for _, id := range r.peers {
		n.Timers[causal.Timer{Action: causal.ActionGossip, Peer: id}] = true
	}
	c.shown[n.ID] = r.disk.Seen().Clone()
	return r.step
}

func (r *causalRules) step(in machine.Input, m machine.Machine, out *machine.Output) error {
	n := m.(*causal.Node)
	r.checkEffects(out)
	switch in := in.(type) {
	case machine.Receive:
		return r.checkReceipt(in, n, out)
	case machine.Persisted:
		return cmp.Or(r.checkShown(n.Shown()), r.checkLog(n.Shown()))
	case machine.Flush:
		return cmp.Or(r.checkWrites(n, out), r.checkHeld(n), r.checkTimers(n))
	}
	return nil
}

// checkEffects checks that only durable updates are sent and acknowledged.
func (r *causalRules) checkEffects(out *machine.Output) {
	exposes := func(after machine.Seq, dot clock.Dot) {
		r.When(after, func() error {
			if !r.disk.Seen().Has(dot) {
				return fmt.Errorf("it exposes the update %v before that is durable", dot)
			}
			return nil
		})
	}
	for _, s := range out.Sends {
		if m, is := s.Message.(causal.Updates); is && len(m.List) > 0 {
			exposes(s.After, m.List[len(m.List)-1].Dot)
		}
	}
	for _, reply := range out.Replies {
		if w, is := reply.Result.(causal.Written); is {
			exposes(reply.After, w.Dot)
		}
	}
}

// checkReceipt checks that a message ends a suspicion, and that a catch-up goes on at once.
func (r *causalRules) checkReceipt(in machine.Receive, n *causal.Node, out *machine.Output) error {
	if slices.Contains(n.Silent(), in.From) {
		return fmt.Errorf("it still suspects node %d after a message from it", in.From)
	}
	responds := false
	switch m := in.Message.(type) {
	case causal.Digest:
		responds = !causal.Covers(m.Have, n.Shown().Seen())
	case causal.Updates:
		responds = m.More && len(out.Records) > 0
	case causal.Fetch:
		r.Process.Reach(markOffer)
	case causal.Part:
		r.Process.Reach(markPart)
		if responds = len(out.Records) > 0; responds && m.Last {
			r.When(out.Seq, func() error { return r.checkValues(n.Shown()) })
		}
	}
	if responds && len(out.Sends) == 0 {
		return fmt.Errorf("a catch-up stalls: it does not respond to %.100v from node %d", in.Message, in.From)
	}
	return nil
}

// checkWrites records the node's own updates, which it must push to each responsive peer.
func (r *causalRules) checkWrites(n *causal.Node, out *machine.Output) error {
	for _, record := range out.Records {
		for _, u := range record.(causal.Batch) {
			if u.Dot.Node == uint64(r.ID) {
				r.cluster.updates[u.Dot] = origin{u, r.cluster.shown[r.ID]}
			}
		}
	}
	for _, id := range r.peers {
		if len(out.Replies) > 0 && steps.Sends[causal.Updates](out, id) == slices.Contains(n.Silent(), id) {
			return fmt.Errorf("it must push its writes to node %d exactly if that is not among the silent nodes %v", id, n.Silent())
		}
	}
	return nil
}

// checkShown checks that a node shows each update with all that it depends on.
func (r *causalRules) checkShown(shown *causal.Replica) error {
	seen := shown.Seen()
	r.cluster.shown[r.ID] = seen.Clone()
	for node, count := range seen.All() {
		dot := clock.Dot{Node: node, Count: count}
		if u, made := r.cluster.updates[dot]; !made || !causal.Covers(seen, u.past) {
			return fmt.Errorf("it shows %v, but the update %v was never made, or depends on %v", seen, dot, u.past)
		}
	}
	return nil
}

// checkLog checks the bound of the log, after some of the batches.
func (r *causalRules) checkLog(shown *causal.Replica) error {
	if r.batches++; r.batches%comparedBatches != 1 {
		return nil
	}
	logged := 0
	for _, u := range shown.Log() {
		logged += len(u.Key) + len(u.Value)
	}
	if limit := r.cluster.World.Int("log-bytes"); limit > 0 && logged > limit {
		return fmt.Errorf("its log has %d bytes of keys and values, and LogBytes is %d", logged, limit)
	}
	return nil
}

// checkValues checks that a node shows exactly the updates of its vector that none of them replaces.
func (r *causalRules) checkValues(shown *causal.Replica) error {
	var all []*causal.Update
	replaced := map[string]*clock.Vector{}
	for node, count := range shown.Seen().All() {
		for i := range count {
			u := r.cluster.updates[clock.Dot{Node: node, Count: i + 1}].Update
			all = append(all, u)
			if replaced[u.Key] == nil {
				replaced[u.Key] = new(clock.Vector)
			}
			replaced[u.Key].Merge(u.Replaces)
		}
	}
	for _, u := range all {
		has := slices.ContainsFunc(shown.Get(u.Key), func(v *causal.Update) bool { return v.Dot == u.Dot })
		if live := !u.Delete && !replaced[u.Key].Has(u.Dot); has != live {
			return fmt.Errorf("with the vector %v, key %s has the value %v: %t, expected %t", shown.Seen(), u.Key, u.Dot, has, live)
		}
	}
	return nil
}

func (r *causalRules) checkHeld(n *causal.Node) error {
	held := n.Held()
	if limit := r.cluster.World.Int("hold-bytes"); limit > 0 && len(held)*causal.HoldOverhead > limit {
		return fmt.Errorf("it holds %d messages, and HoldBytes is %d", len(held), limit)
	}
	for _, m := range held {
		if causal.Covers(n.Shown().Seen(), m.After) {
			return fmt.Errorf("it still holds %.100v, whose dependencies it shows", m)
		}
	}
	return nil
}

func (r *causalRules) checkTimers(n *causal.Node) (err error) {
	if source, _ := n.Fetching(); source != 0 {
		err = r.Needs(causal.Timer{Action: causal.ActionGiveUp}, "a transfer")
	}
	for _, id := range r.peers {
		err = cmp.Or(err, r.Needs(causal.Timer{Action: causal.ActionGossip, Peer: id}, "anti-entropy"))
		if _, values := n.Offered(id); len(values) > 0 {
			err = cmp.Or(err, r.Needs(causal.Timer{Action: causal.ActionDiscard, Peer: id}, "an image"))
		}
	}
	return err
}
