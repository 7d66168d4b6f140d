package recoverytest

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery/vr"
)

type ids = []machine.NodeID

// Config describes a cluster without failure detection, and bounds what happens in it.
// The fields are those of Bounds in spec/recovery/RecoveryState.tla.
type Config struct {
	Strategy vr.Strategy
	// Nodes is the number of nodes. They are 1, 2, 3...
	Nodes int
	// Views may begin at any time.
	Views []View
	// Commands, at most 6, are proposed at Writers, Reads are asked at Readers, and
	// Crashes happen at Crashing.
	Commands, Reads, Crashes   int
	Writers, Readers, Crashing []machine.NodeID
	// Snapshotting take snapshots, Resigning resign, and at Repeating the heartbeat
	// and retry timers fire.
	Snapshotting, Resigning, Repeating []machine.NodeID
	// Until is how many units clocks move. They differ by at most one. A lease lasts
	// one unit, and a fence three.
	Until int
	// Batch is how many entries fit into a message, 0 for 1.
	Batch int
	// Disks has the records of the first nodes at the beginning, and Committed what
	// was applied by then. These entries are "7", "8" and "9".
	Disks     [][]machine.Record
	Committed []string
}

// View is a view that may begin. Its messages arrive only Among some nodes.
type View struct {
	View         uint64
	Chain, Among []machine.NodeID
}

// Disk returns the records of a node that was last in a view.
func Disk(view, commit uint64, log ...string) []machine.Record {
	return []machine.Record{vr.Entered{View: view}, vr.Adopted{}, vr.Logged{Entries: log, Commit: commit}}
}

const (
	unit = time.Second
	// entryBytes is what an entry of one digit counts for in a message.
	entryBytes = 17
	// operatorID is the ID of the requests ChangeView and Resign.
	operatorID = 1 << 21
)

// System returns the system to explore.
func (c Config) System() (*explore.System, error) {
	config := vr.Config{Strategy: c.Strategy, Nodes: bounds.Nodes(1, c.Nodes), Manual: true, Lease: unit, Fence: 3 * unit, MessageBytes: 1}
	if c.Batch > 1 {
		config.MessageBytes = c.Batch * entryBytes
	}
	log, err := vr.New(config)
	if err != nil {
		return nil, err
	}
	p := &seeded{log, make([]vr.Storage, max(c.Nodes, len(c.Disks)))}
	for i, records := range c.Disks {
		for _, r := range records {
			if err := p.disks[i].Add(r); err != nil {
				return nil, fmt.Errorf("recoverytest: the disk of node %d: %w", i+1, err)
			}
		}
	}
	s := &explore.System{
		Name: "recovery", Bounds: c, Protocol: p, Nodes: config.Nodes, Ghost: c.ghost(log), Guard: c.guard,
		Faults: explore.Faults{Crashes: c.Crashes, Crashing: c.Crashing}, Properties: c.properties(), Abstraction: abstraction,
	}
	if c.Until > 0 {
		s.Clocks = explore.Clocks{Unit: unit, Apart: 1, Until: c.Until}
	}
	return s, nil
}

// seeded is a cluster whose nodes begin with records.
type seeded struct {
	*vr.Protocol
	disks []vr.Storage
}

func (p *seeded) Empty(id machine.NodeID) machine.Durable { return p.disks[id-1].Clone() }

// guard reports whether an event is within the bounds.
func (c Config) guard(n *explore.Node, e explore.Event) bool {
	switch e.Kind {
	case explore.Fire:
		return e.Timer == vr.FenceTimer || slices.Contains(c.Repeating, n.ID)
	case explore.Ask:
		return e.Request.ID > machine.RequestID(c.Commands) || slices.Contains(c.Writers, n.ID)
	case explore.Deliver:
		view := reflect.ValueOf(e.Envelope.Message).FieldByName("View").Uint()
		return slices.ContainsFunc(c.Views, func(v View) bool {
			return v.View == view && slices.Contains(v.Among, n.ID) && slices.Contains(v.Among, e.Envelope.From)
		})
	}
	return true
}

// String describes the bounds.
func (c Config) String() string {
	t := bounds.Text{fmt.Sprintf("%v on %d nodes", c.Strategy, c.Nodes)}
	for _, v := range c.Views {
		t.Addf(v.Chain == nil, "view %d among %v", v.View, v.Among)
		t.Addf(v.Chain != nil, "view %d with chain %v among %v", v.View, v.Chain, v.Among)
	}
	t.Addf(c.Commands > 0, "commands: %d at %v", c.Commands, c.Writers)
	t.Addf(c.Reads > 0, "reads: %d at %v", c.Reads, c.Readers)
	t.Addf(c.Crashes > 0, "crashes: %d of %v", c.Crashes, c.Crashing)
	t.Addf(c.Snapshotting != nil, "snapshots at %v", c.Snapshotting)
	t.Addf(c.Resigning != nil, "%v may resign", c.Resigning)
	t.Addf(c.Repeating != nil, "%v repeat messages", c.Repeating)
	t.Addf(c.Until > 0, "clocks to %d", c.Until)
	t.Addf(c.Disks != nil, "disks that are not empty")
	return t.Join()
}

// ghost is the log as applications know it, the clients, and an operator who takes the
// place of failure detection.
type ghost struct {
	order    logmodel.Order
	asked    logmodel.Asked
	operator []explore.Offer
}

func (c Config) ghost(log *vr.Protocol) *ghost {
	g := &ghost{order: logmodel.NewOrder(c.Nodes), asked: logmodel.NewAsked(&logmodel.Script{
		Log: log, Nodes: c.Nodes, Commands: c.Commands, Attempts: 1, Reads: c.Reads, Readers: c.Readers, Snapshotting: c.Snapshotting,
	})}
	for _, data := range c.Committed {
		g.order.Log = g.order.Log.With(logmodel.Entry{Data: data})
	}
	offer := func(id machine.NodeID, op machine.Op) {
		g.operator = append(g.operator, explore.Offer{Node: id, Request: machine.Request{ID: operatorID, Op: op}})
	}
	for _, v := range c.Views {
		offer(log.Primary(v.View), vr.ChangeView{View: v.View, Chain: v.Chain})
	}
	for _, id := range c.Resigning {
		offer(id, vr.Resign{})
	}
	return g
}

func (g *ghost) Offers() []explore.Offer {
	return append(g.asked.Offers(g.order.Applied), g.operator...)
}

func (g *ghost) Observe(step *explore.Step) explore.Ghost {
	order, applied := g.order.After(step)
	asked, wrong, told := g.asked.After(step, g.order.Len())
	if !applied && !told {
		return g
	}
	order.Wrong, order.Missed = cmp.Or(order.Wrong, wrong), false // the specification does not remember Missed
	return &ghost{order, asked, g.operator}
}

func (g *ghost) AppendTo(b []byte) []byte { return g.asked.AppendTo(g.order.AppendTo(b)) }

// committed returns the entries that were applied anywhere.
func (g *ghost) committed() []string {
	all := make([]string, g.order.Len())
	for i := range all {
		all[i] = g.order.Log.At(i).Data
	}
	return all
}
