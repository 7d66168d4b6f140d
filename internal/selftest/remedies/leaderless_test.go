//go:build extended

package remedies

import (
	"context"
	"slices"
	"time"

	"github.com/tenet-go/tenet"
	counter "github.com/tenet-go/tenet/counter/group"
	counters "github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/detector"
	membership "github.com/tenet-go/tenet/detector/group"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/kv/ring"
	paxos "github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/replicated"
)

// The services without a log. Each changes its members as its section of
// docs/operate/membership.md says.
var (
	onCounter  = service{name: "counter", start: startCounter, change: changePeers}
	onCounters = service{name: "counters", start: startCounters, change: changeCounters}
	onCausal   = service{name: "causal", start: startCausal, change: changeCausal}
	onEventual = service{name: "eventual", start: startEventual, change: changeRing}
	onRegister = service{name: "register", start: startRegister, found: joinRegisters, change: moveRegister}
	onDetector = service{name: "detector", start: startDetector, stateless: true, change: changePeers}

	onSeededDetector = service{name: "seeded-detector", start: startSeededDetector, stateless: true, change: changeByName}
)

// A counter stores the number n as the bit 1<<n, so that a sum shows what is missing.
func bits(sum int64) []int {
	var numbers []int
	for n := range 63 {
		if sum&(1<<n) != 0 {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

type counterNode struct{ *counter.Counter }

func startCounter(ctx context.Context, _ *world, c replicated.Config) (node, error) {
	n, err := tenet.StartCounter(ctx, c, counter.Config{})
	return counterNode{n}, err
}

func (c counterNode) write(ctx context.Context, n int) error { return c.Add(ctx, 1<<n) }
func (c counterNode) problems(ctx context.Context) []string  { return c.Health(ctx).Problems }

func (c counterNode) read(ctx context.Context) ([]int, error) {
	sum, err := c.Value(ctx)
	return bits(sum), err
}

// changePeers is a rolling restart with other Peers.
func changePeers(w *world, _ []nodeID, added nodeID) {
	w.t.Helper()
	others := w.running()
	w.servers[added].join = false
	w.start(added)
	for _, id := range others {
		w.servers[id].peers = w.servers[added].peers
		w.restart(id)
	}
}

type countersNode struct{ *counters.Counters }

var theCounter = counters.Key{Name: "the counter"}

func startCounters(ctx context.Context, _ *world, c replicated.Config) (node, error) {
	n, err := tenet.StartCounters(ctx, c, counters.Config{})
	return countersNode{n}, err
}

func (c countersNode) problems(ctx context.Context) []string { return c.Health(ctx).Problems }

func (c countersNode) write(ctx context.Context, n int) error {
	_, err := c.Add(ctx, theCounter, 1<<n)
	return err
}

func (c countersNode) read(ctx context.Context) ([]int, error) {
	sum, err := c.Value(ctx, theCounter)
	return bits(sum), err
}

func changeCounters(w *world, lost []nodeID, added nodeID) {
	w.t.Helper()
	member := w.node(w.running()[0]).(countersNode)
	for _, id := range lost {
		w.must(member.Evict(w.ctx(), id))
	}
	w.start(added)
	w.must(member.AddMember(w.ctx(), added, w.address(added)))
}

type causalNode struct{ *causal.Store }

func startCausal(ctx context.Context, _ *world, c replicated.Config) (node, error) {
	n, err := tenet.StartCausal(ctx, c, causal.Config{})
	return causalNode{n}, err
}

func (c causalNode) write(ctx context.Context, n int) error  { return writeWeak(ctx, c.Store, n) }
func (c causalNode) read(ctx context.Context) ([]int, error) { return readWeak(ctx, c.Store) }
func (c causalNode) problems(ctx context.Context) []string   { return c.Health(ctx).Problems }

func changeCausal(w *world, _ []nodeID, added nodeID) {
	w.t.Helper()
	w.start(added)
	for _, id := range w.running() {
		w.must(w.node(id).(causalNode).SetPeers(w.ctx(), w.peersOf(w.running()...)))
	}
}

type eventualNode struct{ *eventual.Store }

func startEventual(ctx context.Context, w *world, c replicated.Config) (node, error) {
	n, err := tenet.StartEventual(ctx, c, eventual.Config{Nodes: ringOf(w.founders)})
	return eventualNode{n}, err
}

func ringOf(ids []nodeID) []ring.Node {
	var nodes []ring.Node
	for _, id := range ids {
		nodes = append(nodes, ring.Node{ID: id})
	}
	return nodes
}

func (e eventualNode) write(ctx context.Context, n int) error  { return writeWeak(ctx, e.Store, n) }
func (e eventualNode) read(ctx context.Context) ([]int, error) { return readWeak(ctx, e.Store) }
func (e eventualNode) problems(ctx context.Context) []string   { return e.Health(ctx).Problems }

func changeRing(w *world, _ []nodeID, added nodeID) {
	w.t.Helper()
	w.start(added)
	w.must(w.node(w.running()[0]).(eventualNode).Change(w.ctx(), ringOf(w.running())))
}

type registerNode struct{ *paxos.Register[[]int] }

func startRegister(ctx context.Context, _ *world, c replicated.Config) (node, error) {
	n, err := tenet.StartRegister[[]int](ctx, c, paxos.Config{})
	return registerNode{n}, err
}

func (r registerNode) read(ctx context.Context) ([]int, error) { return r.Read(ctx) }
func (r registerNode) problems(ctx context.Context) []string   { return r.Health(ctx).Problems }

func (r registerNode) write(ctx context.Context, n int) error {
	return r.Update(ctx, func(old []int) ([]int, error) { return append(slices.Clone(old), n), nil })
}

func joinRegisters(w *world) {
	for _, id := range w.founders {
		w.must(w.node(id).(registerNode).Join(w.ctx()))
	}
}

func moveRegister(w *world, _ []nodeID, added nodeID) {
	w.t.Helper()
	w.start(added)
	w.must(w.node(added).(registerNode).Join(w.ctx()))
	next, err := quorum.Majority(w.running()...)
	w.must(err)
	w.must(w.node(w.running()[0]).(registerNode).Move(w.ctx(), next, w.peersOf(added)))
}

// detectorNode has the members that it takes for alive as its state.
type detectorNode struct{ *membership.Detector }

func startDetector(ctx context.Context, _ *world, c replicated.Config) (node, error) {
	c.SegmentBytes = 0 // it has no log
	n, err := tenet.StartDetector(ctx, c, detector.Config{})
	return detectorNode{n}, err
}

// startSeededDetector starts a member of a group that grows through its seeds.
func startSeededDetector(_ context.Context, w *world, c replicated.Config) (node, error) {
	config := membership.Config{
		ID: c.ID, Dir: c.Dir, Folder: c.Folder, Group: "detector", Address: c.Peers[c.ID], Network: c.Network, Logger: c.Logger,
	}
	if c.ID != w.founders[0] {
		config.Seeds = []string{c.Peers[w.founders[0]]}
		w.rt.Sleep(time.Second) // a first start fails unless its seed runs
	}
	n, err := membership.Join(config)
	return detectorNode{n}, err
}

func (d detectorNode) problems(ctx context.Context) []string { return d.Health(ctx).Problems }

func (d detectorNode) write(ctx context.Context, _ int) error {
	_, err := d.Members(ctx)
	return err
}

func (d detectorNode) read(ctx context.Context) ([]int, error) {
	members, err := d.Members(ctx)
	var alive []int
	for _, m := range members {
		if m.Status == detector.Alive {
			alive = append(alive, int(m.ID))
		}
	}
	return alive, err
}
