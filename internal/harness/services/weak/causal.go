package weak

import (
	"context"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

type causalWorkload struct {
	workload
	// pasts has what each node has shown.
	pasts map[machine.NodeID]*big.Int
	// sessions are in use, and ended those that may depend on lost writes.
	sessions, ended []*session
	moves           int
	// peers is the list that an application stores for SetPeers, or nil.
	peers replicated.Peers
	lost  []machine.NodeID
}

func newCausalWorkload(r *service.Run) *service.Workload {
	w := &causalWorkload{pasts: map[machine.NodeID]*big.Int{}, sessions: newSessions()}
	w.workload = workload{Run: r, maxKey: causal.MaxKey, maxValue: causal.MaxValue, nodes: map[machine.NodeID]*usage{}}
	w.plain = func(c *service.Client) *caller { return &caller{Client: c, past: w.pastOf(c.ID)} }
	var keys []string
	for i := range probeKeys {
		keys = append(keys, fmt.Sprint(probePrefix, i))
	}
	probes := append(w.probes(keys, service.OwnNode), w.listProbe("Keys", listKeys, service.OwnNode))
	return &service.Workload{
		Operate: w.admit(w.operate), Attend: w.attend, Check: w.check, Summary: w.summary,
		Probes: func() []service.Probe { return probes }, Lost: w.lose, Fill: w.fill, Fetch: w.fetch, Administer: w.handOver, Change: w.change,
		Copying: w.copying,
	}
}

func (w *causalWorkload) pastOf(id machine.NodeID) *big.Int {
	if w.pasts[id] == nil {
		w.pasts[id] = new(big.Int)
	}
	return w.pasts[id]
}

// impatience is the timeout of most calls that wait for other nodes, so that clients
// keep working in a partition.
const impatience = 100 * time.Millisecond

func (w *causalWorkload) operate(ctx context.Context, c *service.Client) error {
	s, kind := pick(c, w.sessions...), c.Rand().IntN(20)
	if kind < 8 || s.busy() {
		return w.use(ctx, w.plain(c))
	}
	if c.Rand().IntN(8) > 0 {
		var cancel context.CancelFunc
		ctx, cancel = c.WithTimeout(ctx, impatience)
		defer cancel()
	}
	switch {
	case kind == 8:
		return w.handOver(ctx, c)
	case kind < 13:
		return w.resume(s, c, func(c *caller) error { return w.useRegister(ctx, c, s) })
	}
	return w.resume(s, c, func(c *caller) error { return w.use(ctx, c) })
}

func (w *causalWorkload) use(ctx context.Context, c *caller) error {
	if c.Rand().IntN(8) == 0 {
		return w.snapshot(ctx, c)
	}
	return w.workload.operate(ctx, c, Read, listKeys)
}

// snapshot checks that each key of Values reflects the pasts of all others.
func (w *causalWorkload) snapshot(ctx context.Context, c *caller) error {
	past := new(big.Int).Set(c.past)
	r, err := c.call(ctx, allValues, kv.Write{})
	if err != nil {
		return w.ReadOnly("Values", err)
	}
	if err := w.explainSnapshot(r, past); err != nil {
		w.Failf(reflectsPast, "%s: Values: %v", c.Name, err)
	}
	c.past.Or(c.past, past)
	return nil
}

func (w *causalWorkload) explainSnapshot(r Response, past *big.Int) error {
	for i, key := range r.Keys {
		if _, err := w.identify(key, r.All[i], past); err != nil {
			return err
		}
	}
	for i, key := range r.Keys {
		found, err := w.explain(key, r.All[i], past)
		if err != nil {
			return err
		}
		for k := 1; k < len(found); k++ {
			if found[k].in(found[k-1].past) {
				return fmt.Errorf("key %s has the values %v, although %v depends on %v", key, found, found[k-1], found[k])
			}
		}
	}
	return w.explainKeys("", r.Keys, past)
}

// handOver passes all that a node has shown to a member, which must show it from then on.
func (w *causalWorkload) handOver(ctx context.Context, c *service.Client) error {
	past, heir := new(big.Int).Set(w.pastOf(c.ID)), pick(c, w.Members()...)
	_, err := handOver.Call(ctx, c, parties{Stay: []machine.NodeID{heir}})
	if err == nil {
		w.pastOf(heir).Or(w.pastOf(heir), past)
	}
	return w.ReadOnly("HandOver", err)
}

// attend gives a node that starts the stored peers.
func (w *causalWorkload) attend(c *service.Client) {
	if w.usage(c.ID); w.peers != nil {
		_ = w.tellPeers(c.Stopping, c) // only a node that stops can fail
	}
}

func (w *causalWorkload) tellPeers(ctx context.Context, c *service.Client) error {
	_, err := setPeers.Call(ctx, c, w.peers)
	return err
}

// storePeers gives the running nodes among peers that list.
func (w *causalWorkload) storePeers(ctx context.Context, c *service.Client, peers replicated.Peers) error {
	w.peers = peers
	return w.Delegate(ctx, c, func() error {
		for _, id := range slices.Sorted(maps.Keys(peers)) {
			if err := w.At(id, w.tellPeers); err != nil && w.Client(id) != nil {
				return err
			}
		}
		return nil
	})
}

// change follows "A causal store" in docs/operate/membership.md.
func (w *causalWorkload) change(ctx context.Context, c *service.Client, members replicated.Peers) error {
	if err := w.drain(members); err != nil {
		return err
	}
	all, p := maps.Clone(members), parties{Stay: slices.Sorted(maps.Keys(members))}
	for _, id := range slices.Sorted(maps.Keys(w.nodes)) {
		if members[id] == "" && (w.Client(id) != nil || slices.Contains(w.Members(), id)) {
			all[id], p.Leave = "", append(p.Leave, id)
		}
	}
	if err := w.storePeers(ctx, c, all); err != nil {
		return err
	}
	if _, err := handOver.Call(ctx, c, p); err != nil {
		return err
	}
	return w.storePeers(ctx, c, members)
}

// lose excuses the writes that only lost nodes are known to have.
func (w *causalWorkload) lose(id machine.NodeID) {
	w.lost = append(w.lost, id)
	delete(w.pasts, id)
	safe := new(big.Int)
	for _, past := range w.pasts {
		safe.Or(safe, past)
	}
	for _, old := range w.writes {
		if !old.settled && !old.in(safe) && slices.Contains(w.lost, old.at) {
			old.excused = true
		}
	}
	w.ended, w.sessions = append(w.ended, w.sessions...), newSessions()
}

func (w *causalWorkload) check() {
	nodes := w.Serving()
	if w.Outage != nil {
		i := w.Rand().IntN(len(nodes))
		w.Outage(nodes[i], func() {
			w.Eventually(func() error { return w.agree(slices.Concat(nodes[:i], nodes[i+1:])) })
		})
	}
	w.Eventually(func() error {
		if _, err := w.converged(nodes); err != nil {
			return err
		}
		return w.agree(nodes)
	})
	w.settle()
	w.checkSessions()
}

// agree returns an error unless the nodes have applied the same writes, with the same result.
func (w *causalWorkload) agree(nodes []machine.NodeID) error {
	_, err := w.unanimous(nodes, allValues, "", func(r Response) []string { return append(slices.Concat(r.All...), r.Token) })
	return err
}

// copying reports whether some node lacks writes of another. A write returns
// before it has spread, so the nodes may be fetching images long after the
// clients have paused.
func (w *causalWorkload) copying() bool {
	// The token of any read is the whole version vector of its node.
	token := func(r Response) []string { return []string{r.Token} }
	_, err := w.unanimous(w.Serving(), Read, probePrefix+"0", token)
	return err != nil
}

func (w *causalWorkload) summary() (string, map[string]any) {
	writes, unknown := w.outcomes()
	return fmt.Sprintf("%s operations of %d sessions on %d nodes are causally consistent (%s moves between nodes, %s reads of siblings, "+
			"%d writes with unknown outcome); the nodes converge, also with one node down",
			digits.Grouped(w.reads+writes), len(w.sessions), len(w.Members()), digits.Grouped(w.moves), digits.Grouped(w.conflicts), unknown),
		map[string]any{"operations": w.reads + writes, "moves": w.moves, "siblings": w.conflicts, "unknown": unknown}
}
