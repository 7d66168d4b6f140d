package gossip

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector/gossip"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
)

// process is what is known about one run of a node.
type process struct {
	node    machine.NodeID
	last    stamp // that it has used
	leaving bool
	// replaced is when the node's next process has started, or 0.
	replaced time.Duration
	// failures counts by node how often it was reported as failed.
	failures map[machine.NodeID]int
	view     map[string]gossip.Member // the sum of its events
	received map[stamp]bool
}

func (p *process) next() stamp {
	p.last.number++
	return p.last
}

type workload struct {
	*service.Run
	processes map[uint64]*process
	latest    map[machine.NodeID]*process
}

func newWorkload(r *service.Run) *service.Workload {
	w := &workload{r, map[uint64]*process{}, map[machine.NodeID]*process{}}
	return &service.Workload{
		Operate: w.operate, Observe: w.observe, Check: w.check, Hold: w.hold, Members: w.members,
		Probes: func() []service.Probe { return []service.Probe{{Name: "Ready", Needs: service.OwnNode, Call: ready}} },
	}
}

// local returns a client's member. Only Ready and Shutdown wait.
func local(c *service.Client) node { return c.Local.(node) }

func ready(ctx context.Context, c *service.Client) (err error) {
	c.Block(func() { err = local(c).Ready(ctx) })
	return err
}

func (w *workload) processOf(m gossip.Member) *process {
	return w.processes[parseStamp(m.Meta).process]
}

func (w *workload) operate(ctx context.Context, c *service.Client) error {
	n := local(c)
	switch choice := c.Rand().IntN(16); {
	case choice == 0:
		return n.SetMeta(w.processOf(n.Self()).next().String())
	case choice == 1:
		return n.Broadcast([]byte(w.processOf(n.Self()).next().String()))
	case choice < 4 && w.Bool("encryption"):
		return n.SetKeys(keys[choice%2], keys[1-choice%2])
	}
	return ready(ctx, c)
}

func (w *workload) members(_ context.Context, c *service.Client) (ids []machine.NodeID, _ error) {
	for _, m := range local(c).Members() {
		ids = append(ids, w.processOf(m).node)
	}
	slices.Sort(ids)
	return ids, nil
}

func (w *workload) observe(from machine.NodeID, event any) {
	p := w.latest[from]
	switch e := event.(type) {
	case starting:
		if p != nil {
			p.replaced = w.Elapsed()
		}
		p = &process{
			node: from, last: stamp{process: e.process},
			failures: map[machine.NodeID]int{}, view: map[string]gossip.Member{}, received: map[stamp]bool{},
		}
		w.latest[from], w.processes[e.process] = p, p
	case leaving:
		p.leaving = true
	case gossip.Message:
		s := parseStamp(string(e.Payload))
		if !w.hasUsed(e.From, s) || p.received[s] {
			w.Failf("a broadcast arrives at most once", "node %d receives %q from %s", from, e.Payload, e.From)
		}
		p.received[s] = true
	case gossip.Event:
		w.Logf("node%d: %v", from, e)
		if property := w.violatedBy(p, e); property != "" {
			w.Failf(property, "node %d reports %v, and had %v", from, e, p.view)
			return
		}
		if p.view[e.Name] = e.Member; e.Change >= gossip.Left {
			delete(p.view, e.Name)
		}
		if e.Change == gossip.Failed {
			w.processOf(e.Member).failures[from]++
		}
	}
}

func (w *workload) hasUsed(name string, s stamp) bool {
	p := w.processes[s.process]
	return p != nil && fmt.Sprint(p.node) == name && s.number <= p.last.number
}

// violatedBy returns the property that an event of a process violates, or "".
func (w *workload) violatedBy(observer *process, e gossip.Event) string {
	known, isKnown := observer.view[e.Name]
	subject, now, before := w.processOf(e.Member), parseStamp(e.Meta), parseStamp(known.Meta)
	switch {
	case !w.hasUsed(e.Name, now) || e.Addr == "":
		return "an event has its member's data"
	case isKnown == (e.Change == gossip.Joined), isKnown && now.process != before.process:
		return "the events of a process begin with Joined"
	case e.Change == gossip.Updated && now.number <= before.number:
		return "metadata only becomes newer"
	case e.Change == gossip.Left && !subject.leaving:
		return "only Shutdown makes a member leave"
	case e.Change == gossip.Joined && subject.replaced > 0 && w.Elapsed()-subject.replaced > time.Minute:
		// Until then, faults may have held up its own packets.
		return "nobody is resurrected"
	}
	return ""
}

// check waits until the serving nodes list exactly each other, and a broadcast
// reaches them all.
func (w *workload) check() {
	w.Eventually(func() error {
		want := map[string]gossip.Member{}
		if err := w.Everywhere(func(_ context.Context, c *service.Client) error {
			want[fmt.Sprint(c.ID)] = local(c).Self()
			return nil
		}); err != nil {
			return err
		}
		return w.Everywhere(func(_ context.Context, c *service.Client) error {
			listed := map[string]gossip.Member{}
			for _, m := range local(c).Members() {
				listed[m.Name] = m
			}
			if view := w.latest[c.ID].view; !maps.Equal(listed, want) || !maps.Equal(view, want) {
				return fmt.Errorf("the members are %v, and the events add up to %v, expected %v", listed, view, want)
			}
			return nil
		})
	})
	w.Eventually(w.broadcast)
}

func (w *workload) broadcast() error {
	nodes := w.Serving()
	s := w.latest[nodes[0]].next()
	if err := w.At(nodes[0], func(_ context.Context, c *service.Client) error { return local(c).Broadcast([]byte(s.String())) }); err != nil {
		return err
	}
	return w.Within(5*w.Election(), func() error {
		for _, id := range nodes[1:] {
			if !w.latest[id].received[s] {
				return fmt.Errorf("node %d misses the broadcasts of node %d", id, nodes[0])
			}
		}
		return nil
	})
}

// hold returns a node's membership as a lease, once all serving nodes list it.
func (w *workload) hold(_ context.Context, holder *service.Client) (*service.Lease, error) {
	p := w.latest[holder.ID]
	listedAt := func(id machine.NodeID) bool { return w.processOf(w.latest[id].view[fmt.Sprint(p.node)]) == p }
	for _, id := range w.Serving() {
		if !listedAt(id) {
			return nil, fmt.Errorf("node %d does not list it", id)
		}
	}
	before := maps.Clone(p.failures)
	failedAt := func(id machine.NodeID) bool { return p.failures[id] > before[id] }
	return &service.Lease{
		TTL: 10 * time.Second, EndsWithShutdown: true,
		Lost: func() error {
			if slices.ContainsFunc(w.Serving(), failedAt) {
				return errors.New("it was reported as failed")
			}
			return nil
		},
		Exists: func(_ context.Context, c *service.Client) (bool, error) {
			if p.leaving && failedAt(c.ID) {
				return false, errors.New("it has left, but was reported as failed")
			}
			return listedAt(c.ID), nil
		},
		Release: func(context.Context, *service.Client) error { return nil },
	}, nil
}
