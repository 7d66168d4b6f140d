package weak

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"

	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

type eventualWorkload struct {
	workload
	layout
	// shared is the past of all operations if quorums overlap.
	shared big.Int
	// probed is the partition of the probes' keys.
	probed int
	deaths int
	// dissenter is the node that runs with other quorums than the rest, or 0.
	dissenter machine.NodeID
	// target has the nodes of the last change that may have moved data. They differ
	// from the members if the operator has abandoned that change.
	target []machine.NodeID
}

func newEventualWorkload(r *service.Run) *service.Workload {
	w := &eventualWorkload{layout: layoutOf(r.Settings)}
	w.workload = workload{Run: r, plain: w.caller, maxKey: eventual.MaxKey, maxValue: eventual.MaxValue, nodes: map[machine.NodeID]*usage{}}
	w.eventual = true
	probes := append(w.probes(w.chooseProbeKeys(), w.keyNeeds), w.listProbe("StrictKeys", strictKeys, w.listNeeds))
	probes[0].LongOnset = true // the coordinator syncs a write before the other owners do
	return &service.Workload{
		Operate: w.admit(w.operate), Attend: w.attend, Observe: w.observe, Check: w.check, Summary: w.summary,
		Probes: func() []service.Probe { return probes }, Lost: w.lose, Fill: w.fill, Fetch: w.fetch, Change: w.change, Copying: w.copying,
		Members: func(ctx context.Context, c *service.Client) ([]machine.NodeID, error) {
			s, err := Status.Call(ctx, c, service.None{})
			return s.members(), err
		},
	}
}

func (s State) members() (ids []machine.NodeID) {
	for _, n := range s.Nodes {
		ids = append(ids, n.ID)
	}
	slices.Sort(ids)
	return ids
}

func (w *eventualWorkload) caller(c *service.Client) *caller {
	if w.overlap() && c.ID != w.dissenter {
		return &caller{Client: c, past: &w.shared}
	}
	return &caller{Client: c, past: new(big.Int)}
}

func (w *eventualWorkload) operate(ctx context.Context, c *service.Client) error {
	return w.workload.operate(ctx, w.caller(c), pick(c, Read, Read, strictRead), pick(c, listKeys, strictKeys))
}

// chooseProbeKeys returns keys of one partition, which all need the same nodes.
func (w *eventualWorkload) chooseProbeKeys() (keys []string) {
	r := place(w.Settings, []machine.NodeID{1})
	w.probed = w.Rand().IntN(r.Partitions())
	count := probeKeys
	if w.Settings["scenario"] == "overload" && w.Rand().IntN(4) > 0 {
		count = 1000 // too many for the store to combine their writes: it must shed load
	}
	for i := 0; len(keys) < count; i++ {
		if key := fmt.Sprint(probePrefix, i); r.Partition(key) == w.probed {
			keys = append(keys, key)
		}
	}
	return keys
}

func (w *eventualWorkload) keyNeeds(c *service.Client) []service.Quorum {
	switch {
	case w.config.Sloppy && w.quorum == 1:
		return service.OwnNode(c)
	case w.config.Sloppy:
		return []service.Quorum{{Nodes: w.Members(), Count: w.quorum}}
	}
	return w.listNeeds(c)[w.probed:][:1]
}

// listNeeds returns a quorum for each partition, and a copy wherever it may have moved.
func (w *eventualWorkload) listNeeds(*service.Client) (needs []service.Quorum) {
	r := place(w.Settings, w.Members())
	for p := range r.Partitions() {
		needs = append(needs, service.Quorum{Nodes: r.Owners(p), Count: w.quorum})
	}
	if w.target != nil {
		r = place(w.Settings, w.target)
		for p := range r.Partitions() {
			needs = append(needs, service.Quorum{Nodes: r.Owners(p), Count: 1})
		}
	}
	return needs
}

// lose excuses the unsettled writes once a whole write quorum may be gone. The
// contract never takes a majority of a key's owners.
func (w *eventualWorkload) lose(machine.NodeID) {
	if w.deaths++; w.overlap() || w.deaths < w.quorum {
		return
	}
	for _, old := range w.writes {
		old.excused = old.excused || !old.settled
	}
}

// copying reports whether a large value is in flight to an owner that has missed it.
func (w *eventualWorkload) copying() (busy bool) {
	const largerThanACall = 16 << 10
	for _, id := range w.Serving() {
		_ = w.At(id, func(ctx context.Context, c *service.Client) error { // a node that is down sends nothing
			bytes, err := backlog.Call(ctx, c, service.None{})
			busy = busy || bytes > largerThanACall
			return err
		})
	}
	return busy
}

func (w *eventualWorkload) change(ctx context.Context, c *service.Client, members replicated.Peers) error {
	// Without overlap, a write may be stored only at the node that has taken it.
	if !w.overlap() {
		if err := w.drain(members); err != nil {
			return err
		}
	}
	_, err := changeRing.Call(ctx, c, slices.Sorted(maps.Keys(members)))
	if err == nil || !w.NotApplied("Change", err) {
		w.target = members.IDs()
	}
	return err
}

func (w *eventualWorkload) check() {
	err := w.Within(w.Patience, func() error {
		live, err := w.converged(w.Serving())
		if err != nil {
			return err
		}
		return w.Everywhere(func(ctx context.Context, c *service.Client) error { return w.tidy(ctx, c, live) })
	})
	if errors.Is(err, errSurplus) {
		w.Fail(service.Bounded, "tombstones are removed", err.Error())
	} else if err != nil {
		w.Failf(service.Liveness, "after %v without a new fault: %v", w.Patience, err)
	}
	w.settle()
}

var errSurplus = errors.New("too many entries")

// tidy compares the state of a node with the truth. If all members serve, it has the
// live keys that it owns, and neither hints nor tombstones.
func (w *eventualWorkload) tidy(ctx context.Context, c *service.Client, live []string) error {
	s, err := Status.Call(ctx, c, service.None{})
	if err != nil {
		return err
	}
	members, serving := w.Members(), w.Serving()
	suspectsServing := slices.ContainsFunc(s.Suspects, func(id machine.NodeID) bool { return slices.Contains(serving, id) })
	if !slices.Equal(s.members(), members) || !s.InRing || s.HasLeft || suspectsServing {
		return fmt.Errorf("the state is %+v, but the members are %v, and %v serve", s, members, serving)
	}
	if len(serving) < len(members) {
		return nil
	}
	r, owned := place(w.Settings, members), 0
	for _, key := range live {
		if slices.Contains(r.Owners(r.Partition(key)), c.ID) {
			owned++
		}
	}
	if s.Entries < owned || s.Joining > 0 || s.Holding > 0 {
		return fmt.Errorf("it has %d entries, joins %d partitions and holds %d, but owns %d keys with a value", s.Entries, s.Joining, s.Holding, owned)
	}
	if s.Entries > owned {
		return fmt.Errorf("%w: it has %d entries, but owns %d keys with a value", errSurplus, s.Entries, owned)
	}
	return nil
}

func (w *eventualWorkload) summary() (string, map[string]any) {
	writes, unknown := w.outcomes()
	return fmt.Sprintf("%s reads and %s writes on %d nodes (%d more with unknown outcome): no value is lost or resurrected, all nodes agree, no tombstone is left",
			digits.Grouped(w.reads), digits.Grouped(writes), len(w.Members()), unknown),
		map[string]any{"reads": w.reads, "writes": writes, "unknown": unknown}
}
