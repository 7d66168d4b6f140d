package bft

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/steps"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/hosted"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// NewSystem returns the service in the simulator, with its description.
func NewSystem(h Hooks) *sim.System {
	return &sim.System{Name: "bft", Description: h.describe(), Faults: []string{"sides", "sessions", "straggler"}, Marks: []string{"bft"}, New: h.simulate}
}

// hasTwins reports whether the last node runs twice, as it can only under planned faults.
func hasTwins(s service.Settings) bool {
	return strings.HasSuffix(s.Setting("faulty"), "twins") && s["scenario"] == sim.PlannedFaults
}

// simulation is a run under planned faults.
type simulation struct {
	*sim.Described
	hooks Hooks
	work  *workload
	// twins are the two machines of the last node, if it has two. side says which
	// of them each address talks to.
	twins       []*sim.Machine
	twinStarted bool
	side        map[string]int
	twinConns   []net.Conn
	// votes are those that were sent in the name of correct nodes, by signer and view.
	votes map[[2]uint64][]bft.Vote
	// signed has those that correct nodes have written, and snapshots the hash at each height.
	signed    map[bft.Vote]bool
	snapshots map[uint64]bft.Digest
	churns    int
}

func (h Hooks) simulate(w *sim.World) sim.Service {
	s := &simulation{hooks: h, side: map[string]int{}, votes: map[[2]uint64][]bft.Vote{}, signed: map[bft.Vote]bool{}, snapshots: map[uint64]bft.Digest{}}
	d := h.describe()
	d.New = func(r *service.Run) *service.Workload {
		s.work = newWorkload(r)
		return s.work.hooks()
	}
	if s.Described = w.Describe(d); hasTwins(w.Settings) {
		s.addTwin()
	}
	return sim.Service{
		Node: s.run, Check: s.Workload.Check, Finish: s.Workload.Finish, Backed: s.sends, Watch: steps.Watch(w, s.watch),
		// Each peer talks to only one of the twins.
		Impaired: func(id machine.NodeID) bool { return slices.Contains(s.twins, w.Machines[id-1]) },
		Faults:   map[string]func(sim.Fault, *sim.Machine) bool{"sides": s.changeSides, "sessions": s.churn, "straggler": hosted.Alone(s.leaveBehind)},
	}
}

// run is the main function of a node.
func (s *simulation) run(p *sim.Process) error {
	config := s.Description.Config(s.World.Settings)
	config.ID, config.Peers, config.Listen = min(p.Machine.ID, machine.NodeID(s.World.Int("nodes"))), s.World.Peers(), p.Machine.Address
	config.Logger, config.Folder, config.Network = p.Logger, p.Folder, routed{p.Network, s, p}
	network, twin := config.Network, slices.Contains(s.twins, p.Machine)
	if twin {
		network = twinNetwork{routed{p.Network, s, p}}
	}
	n, err := s.hooks.start(s.Environment(p, config), network)
	if err != nil {
		return err
	}
	s.twinStarted = s.twinStarted || twin
	s.Employ(p, n)
	p.Thread().Await(n.Done(), p.Stopping.Done())
	return n.Shutdown(context.Background())
}

// addTwin adds a machine that starts from a copy of the last node's disk, so that
// peers cannot tell the two apart.
func (s *simulation) addTwin() {
	w := s.World
	s.twins = []*sim.Machine{w.Machines[len(w.Machines)-1], w.AddMachine()}
	s.changeSides(sim.Fault{Seed: w.Rand().Uint64()}, nil)
	release := s.twins[1].Hold()
	w.Go(func() {
		for !s.twinStarted {
			w.Sleep(w.Election() / 10)
		}
		s.twins[1].ReplaceDisk()
		image, err := corrupt.Read(s.twins[0].Disk.Folder())
		if err = errors.Join(err, image.Write(s.twins[1].Disk.Folder())); err != nil {
			panic(err) // reads do not fail, and the disk is new
		}
		release()
	})
}

func (s *simulation) changeSides(f sim.Fault, _ *sim.Machine) bool {
	if s.twins == nil {
		return false
	}
	for i, at := range f.Rand().Perm(s.World.Int("nodes") - 1) {
		s.side[s.World.Machines[at].Address] = (i + int(f.Seed%2)) % 2
	}
	s.side[s.twins[0].Address], s.side[s.twins[1].Address] = 0, 1
	for _, conn := range s.twinConns {
		conn.Close()
	}
	s.twinConns = nil
	return true
}

// churn starts so many clients with one key that its sessions expire.
func (s *simulation) churn(f sim.Fault, m *sim.Machine) bool {
	if s.churns++; s.churns > 2 { // it is expensive
		return false
	}
	return s.Run.In(s.Run.Client(m.ID), f.For, func(ctx context.Context, c *service.Client) error {
		c.Together(18, func(int) {
			_ = s.work.random(ctx, c, time.Hour) // it checks the outcome
		})
		return nil
	}) == nil
}

// leaveBehind keeps a correct node down while the others pass a checkpoint and truncate
// their logs, so that it needs a snapshot. It is often the one that asks a liar first.
func (s *simulation) leaveBehind(f sim.Fault, m *sim.Machine) bool {
	w := s.World
	if m.ID > s.work.correct || f.Rand().IntN(2) == 0 {
		m = w.Machines[s.work.correct-1]
	}
	defer m.Hold()()
	m.Kill()
	_ = s.Run.In(s.Run.Client(m.ID%s.work.correct+1), 8*w.Election(), func(ctx context.Context, c *service.Client) error { // other faults may prevent it
		for range w.Int("checkpoint-blocks") + 1 {
			if err := s.work.random(ctx, c, 0); err != nil {
				return err
			}
		}
		return nil
	})
	w.Sleep(2 * w.Election())
	return true
}

// sends checks each message that leaves a node (scenario Y06).
func (s *simulation) sends(_ machine.Durable, _ machine.NodeID, m machine.Message) bool {
	v, ok := m.(bft.Vote)
	at := [2]uint64{uint64(v.Signer), v.View}
	if !ok || v.Signer > s.work.correct || slices.Contains(s.votes[at], v) {
		return true
	}
	for _, earlier := range s.votes[at] {
		if !v.Conflicts(earlier) {
			continue
		}
		e := bft.Equivocation{First: earlier, Second: v}
		if _, err := s.work.public.VerifyProof(e.AppendTo(nil)); err == nil { // otherwise a liar has forged one
			s.World.Failf("a correct node never signs twice", "%v", e)
		}
	}
	s.votes[at] = append(s.votes[at], v)
	return true
}

// routed is a network in which the last node's address leads to the twin on the
// caller's side.
type routed struct {
	transport.Network
	s       *simulation
	process *sim.Process
}

func (n routed) Scheduler() *sched.Scheduler { return n.process.Scheduler }

func (n routed) side() int { return n.s.side[n.process.Machine.Address] }

func (n routed) Dial(ctx context.Context, address string) (net.Conn, error) {
	if len(n.s.twins) > 0 && address == n.s.twins[0].Address {
		address = n.s.twins[n.side()].Address
	}
	return n.Network.Dial(ctx, address)
}

// twinNetwork reaches only one side. Its connections end when the sides change.
type twinNetwork struct{ routed }

func (n twinNetwork) Dial(ctx context.Context, address string) (net.Conn, error) {
	if n.s.side[address] != n.side() {
		return nil, errors.New("that node talks to the other twin")
	}
	return n.s.track(n.routed.Dial(ctx, address))
}

func (n twinNetwork) Listen(address string) (net.Listener, error) {
	l, err := n.Network.Listen(address)
	if err != nil {
		return nil, err
	}
	return twinListener{l, n.s}, nil
}

type twinListener struct {
	net.Listener
	s *simulation
}

func (l twinListener) Accept() (net.Conn, error) { return l.s.track(l.Listener.Accept()) }

func (s *simulation) track(conn net.Conn, err error) (net.Conn, error) {
	if err == nil {
		s.twinConns = append(s.twinConns, conn)
	}
	return conn, err
}
