package detector

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
)

type workload struct {
	*service.Run
	probing, slowReader bool
	// observers has the latest process of each node.
	observers map[machine.NodeID]*observer
	// lives has the latest Incarnation.Life in which another node has reported a
	// node alive.
	lives   map[machine.NodeID]uint32
	left    map[machine.NodeID]bool // has ever called Leave
	crashes int                     // that Check has caused, and all have detected
}

// observer is what one process has reported.
type observer struct {
	address    string
	lifeBefore uint32 // of workload.lives, at its start
	restarted  bool
	leaving    bool
	// first is its first view. Members that are not in it need a change.
	first *View
	// last has the last change of each member, and changedAt the time of the latest.
	last      map[machine.NodeID]detector.Member
	changedAt time.Duration
	// condemned has the life in which another member was declared dead, until it
	// refutes that. verdicts counts the declarations, and mistakes the refutations.
	condemned          map[machine.NodeID]uint32
	verdicts, mistakes int
	ownDeaths          int
}

func newWorkload(r *service.Run) *service.Workload {
	w := &workload{
		Run: r, probing: heartbeats(r.Settings) == nil, slowReader: r.Bool("slow-reader"),
		observers: map[machine.NodeID]*observer{}, lives: map[machine.NodeID]uint32{}, left: map[machine.NodeID]bool{},
	}
	return &service.Workload{
		Operate: w.operate, Observe: w.observe, Check: w.check, Summary: w.summary, Hold: w.hold,
		Probes: func() []service.Probe {
			return []service.Probe{{Name: "Members", Needs: service.OwnNode, Call: w.operate}}
		},
		Members: func(ctx context.Context, c *service.Client) ([]machine.NodeID, error) {
			v, err := w.look(ctx, c)
			return v.running(), cmp.Or(err, w.knows(v, w.Members()))
		},
		TakesForDead: w.takesForDead,
	}
}

// takesForDead excuses a lost announcement of a departure, but only as the exception.
// After a restart it excuses any number: the process may have begun with the stored
// members, of which the latest to leave were not yet marked as former peers.
func (w *workload) takesForDead(id, other machine.NodeID) bool {
	o := w.observers[id]
	count := map[detector.Status]int{}
	for _, m := range o.last {
		count[m.Status]++
	}
	excused := o.restarted || count[detector.Dead] < count[detector.Left]
	return excused && o.last[other].Status == detector.Dead
}

func (w *workload) operate(ctx context.Context, c *service.Client) error {
	_, err := w.look(ctx, c)
	return err
}

// look returns a member's view, and checks what must hold at any time.
func (w *workload) look(ctx context.Context, c *service.Client) (View, error) {
	o := w.observers[c.ID]
	v, err := Look.Call(ctx, c, service.None{})
	if err != nil || o != w.observers[c.ID] { // a real process may have restarted
		return v, err
	}
	o.first = cmp.Or(o.first, &v)
	if v.member(c.ID).Incarnation.Life() <= o.lifeBefore {
		w.Failf("each start is a new incarnation", "%s has the members %v, and was in life %d before its start", c.Name, v.Members, o.lifeBefore)
	}
	sorted := slices.IsSortedFunc(v.Members, func(a, b detector.Member) int { return cmp.Compare(a.ID, b.ID) })
	if !sorted {
		w.Failf(service.APIContract, "%s has the members %v, which are not sorted", c.Name, v.Members)
	}
	return v, nil
}

func (w *workload) observe(from machine.NodeID, event any) {
	switch e := event.(type) {
	case starting:
		w.observers[from] = &observer{
			address: e.Address, lifeBefore: w.lives[from], restarted: w.observers[from] != nil, changedAt: w.Elapsed(),
			last: map[machine.NodeID]detector.Member{}, condemned: map[machine.NodeID]uint32{},
		}
	case leaving:
		w.left[from], w.observers[from].leaving = true, true
	case changed:
		w.Logf("node%d: %v", from, e.Member)
		w.checkChange(from, e)
		w.record(from, e.Member)
	}
}

func (w *workload) checkChange(from machine.NodeID, e changed) {
	m := e.Member
	switch last, known := w.observers[from].last[m.ID]; {
	case known && !w.follows(m, last):
		w.Failf("the dead stay dead", "node %d reports that %v, after %v", from, m, last)
	case m.Status == detector.Left && !w.left[m.ID]:
		w.Failf("only Leave makes a member leave", "node %d reports that %v", from, m)
	case m.Status == detector.Alive && e.Address == "" && w.Setting("discovery") != "peers":
		w.Failf("a live member has an address", "node %d reports that %v, and has no address for it", from, m)
	}
}

// follows reports whether a change may come after the last one of its member.
func (w *workload) follows(m, last detector.Member) bool {
	switch {
	case m.Incarnation != last.Incarnation:
		return m.Incarnation > last.Incarnation
	case !w.probing && last.Status <= detector.Suspect:
		// A heartbeat withdraws a suspicion, and a slow reader may miss either.
		return m.Status != last.Status || w.slowReader
	}
	return m.Status > last.Status
}

func (w *workload) record(from machine.NodeID, m detector.Member) {
	o, life := w.observers[from], m.Incarnation.Life()
	o.last[m.ID], o.changedAt = m, w.Elapsed()
	switch {
	case m.ID == from:
		if m.Status == detector.Dead {
			o.ownDeaths++
		}
	case m.Status == detector.Dead && o.condemned[m.ID] != life:
		o.condemned[m.ID] = life
		o.verdicts++
	case m.Status == detector.Alive:
		if m.Incarnation != detector.NewIncarnation(1, 0) { // which is assumed of Peers
			w.lives[m.ID] = max(w.lives[m.ID], life)
		}
		if o.condemned[m.ID] == life {
			o.mistakes++
		}
		delete(o.condemned, m.ID)
	}
}

// hold returns a node's membership as a lease.
func (w *workload) hold(_ context.Context, holder *service.Client) (*service.Lease, error) {
	o := w.observers[holder.ID]
	deaths := o.ownDeaths
	// Probes have relays, so a member outlasts any one fault elsewhere. Heartbeats
	// need each link, and get a TTL of which the contract does not demand that.
	ttl := 10 * time.Second
	if !w.probing {
		ttl = 5 * w.Election()
	}
	return &service.Lease{
		TTL: ttl, EndsWithShutdown: true,
		Lost: func() error {
			if o.ownDeaths > deaths {
				return errors.New("it was declared dead")
			}
			return nil
		},
		Exists: func(ctx context.Context, c *service.Client) (bool, error) {
			v, err := w.look(ctx, c)
			status := v.member(holder.ID).Status
			if o.leaving {
				return status != detector.Left, err
			}
			return status != detector.Dead, err
		},
		Release: func(context.Context, *service.Client) error { return nil },
	}, nil
}

func (w *workload) summary() (string, map[string]any) {
	return fmt.Sprintf("%d crashes among %d members: all others detected each crash and each restart, and all members are alive at the end",
		w.crashes, len(w.Members())), map[string]any{"crashes": w.crashes}
}
