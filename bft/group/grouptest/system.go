package grouptest

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/bft/group/internal/hook"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/corrupt"
	"github.com/tenet-go/tenet/internal/digits"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// System simulates package group. The last f nodes are faulty from start to end.
// They are liars, or the last one runs twice with the same key, and each twin
// talks to a changing part of the cluster (Bano et al., "Twins", OPODIS 2021).
// The other nodes suffer the usual faults. Signatures are real, but TLS is not.
var System = &sim.System{
	Name: "bft",
	Settings: []sim.Setting{
		sim.Choice("nodes", "4 4 4 4 4 4 4 7"),
		sim.Choice("faulty", "none liar liar liar picky-liar picky-liar twins twins twins lying-twins"),
		sim.Choice("checkpoint-blocks", "4 4 1 2 16"),
		sim.Choice("think", "600ms 600ms 600ms 200ms"),
	},
	Faults: []string{"sides", "sessions"},
	Marks:  []string{"bft"},
	New:    newRun,
}

// Evidence searches [System] for a violation.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	s := sim.Search{Systems: []*sim.System{System}, Seed: o.Seed, Runs: 4}
	if o.Deep {
		s.Runs = max(s.Runs, 1000/max(o.Shorten, 1))
	}
	s.Progress = func(t *sim.Totals) { o.Say("simulation of whole nodes: %d of %d runs", t.Runs, s.Runs) }
	t := s.Run(ctx)
	r := evidence.Rung{Outcome: evidence.Holds, Figures: evidence.Figures{"runs": t.Runs, "faults": t.Injected(), "operations": t.Operations}}
	r.Result = fmt.Sprintf("%d runs of whole nodes with liars and twins from seed %d, %s operations, %s faults; "+
		"runs with a proof of equivocation: %d, a fetched snapshot: %d, a false one: %d",
		t.Runs, o.Seed, digits.Grouped(t.Operations), digits.Grouped(t.Injected()),
		t.Reached["bft: a node reports a proof of equivocation"], t.Reached["bft: a fetched snapshot is installed"],
		t.Reached["bft: a fetched snapshot has the wrong hash"])
	if t.Violation != nil {
		r.Outcome = evidence.Violated
		r.Details = fmt.Sprintf("%v\nto shrink it: tenet simulate cluster --system bft --seed %d", t.Violation, t.Plan.Seed)
	} else if t.Runs < s.Runs {
		r.Outcome = evidence.Undecided
	}
	return r
}

type run struct {
	*history
	w       *sim.World
	members group.Membership
	correct machine.NodeID // the highest correct node ID
	lies    Lies
	nodes   map[*sim.Machine]*node
	// twins are the two machines of the last node, if it has two. side says which
	// of them each address talks to.
	twins     []*sim.Machine
	side      map[string]int
	twinConns []net.Conn
	// signed has the valid signatures, so that most need no verification.
	signed  map[string]bool
	keys    bft.Keys
	votes   map[[2]uint64][]bft.Vote // sent in the name of correct nodes, by signer and view
	clients []ed25519.PrivateKey
	churns  int
}

type node struct {
	*group.Node
	process *sim.Process
	app     *ledger
	accused []machine.NodeID // by this or an earlier process
}

func newRun(w *sim.World) sim.Service {
	r := &run{
		history: newHistory(w), w: w, correct: machine.NodeID(len(w.Machines) - (len(w.Machines)-1)/3), nodes: map[*sim.Machine]*node{},
		side: map[string]int{}, signed: map[string]bool{}, votes: map[[2]uint64][]bft.Vote{}, clients: []ed25519.PrivateKey{Key("client", 1), Key("client", 2)},
	}
	var addresses []string
	for _, m := range w.Machines {
		addresses = append(addresses, m.Address)
	}
	r.members = Members(addresses, len(r.clients))
	r.members.CheckpointBlocks = uint32(w.Int("checkpoint-blocks"))
	switch w.Setting("faulty") {
	case "none":
		r.correct = machine.NodeID(len(w.Machines))
	case "liar":
		r.lies = AllLies
	case "picky-liar":
		r.lies = Lies(w.Rand().Uint32()) & AllLies
	case "lying-twins":
		r.lies = AllLies
		fallthrough
	case "twins":
		r.addTwin()
	}
	return sim.Service{
		Node: r.node, Check: r.check, Backed: r.sends,
		Faults: map[string]func(sim.Fault, *sim.Machine) bool{"sides": r.changeSides, "sessions": r.churn},
	}
}

// addTwin adds a machine that starts from a copy of the last node's disk, so that
// peers cannot tell the two apart.
func (r *run) addTwin() {
	w := r.w
	r.twins = []*sim.Machine{w.Machines[len(w.Machines)-1], w.AddMachine()}
	r.changeSides(sim.Fault{Seed: w.Rand().Uint64()}, nil)
	release := r.twins[1].Hold()
	w.Go(func() {
		for r.nodes[r.twins[0]] == nil {
			w.Sleep(w.Duration("election-timeout") / 10)
		}
		r.twins[1].ReplaceDisk()
		image, err := corrupt.Read(r.twins[0].Disk.Folder())
		if err = errors.Join(err, image.Write(r.twins[1].Disk.Folder())); err != nil {
			panic(err) // reads do not fail, and the disk is new
		}
		release()
	})
}

func (r *run) changeSides(f sim.Fault, _ *sim.Machine) bool {
	if r.twins == nil {
		return false
	}
	for i, at := range f.Rand().Perm(len(r.members.Nodes) - 1) {
		r.side[r.members.Nodes[at].Address] = (i + int(f.Seed%2)) % 2
	}
	r.side[r.twins[0].Address], r.side[r.twins[1].Address] = 0, 1
	for _, conn := range r.twinConns {
		conn.Close()
	}
	r.twinConns = nil
	return true
}

// churn starts so many clients with one key that its sessions expire.
func (r *run) churn(f sim.Fault, m *sim.Machine) bool {
	p := m.Process
	if r.churns++; r.churns > 2 { // it is expensive
		return false
	}
	return r.w.Call(p, f.For, func(ctx context.Context) error {
		var all sched.WaitGroup
		for range 18 {
			all.Go(p.Scheduler, func() {
				client := r.newClient(p, 0)
				_ = r.operate(ctx, p, client) // it checks the outcome
				_ = client.Close()
			})
		}
		all.Wait(p.Scheduler)
		return nil
	}) == nil
}

func (r *run) newClient(p *sim.Process, key int) *group.Client {
	client, err := group.NewClient(group.ClientConfig{Members: r.members, Key: r.clients[key], Network: &network{p.Network, r, p, false, true}})
	if err != nil {
		panic(err) // the configuration is valid
	}
	return client
}

func (r *run) node(p *sim.Process) error {
	m, id := p.Machine, min(int(p.Machine.ID), len(r.members.Nodes))
	c := group.Config{
		Members: r.members, Key: Key("node", id), Listen: m.Address, Timeout: r.w.Duration("election-timeout") / 2,
		SegmentBytes: int64(r.w.Int("segment-bytes")), Logger: p.Logger, Folder: p.Folder, Network: &network{p.Network, r, p, slices.Contains(r.twins, m), false},
	}
	n := &node{process: p, app: &ledger{}}
	if m.ID <= r.correct {
		n.app.history = r.history
	} else if r.lies != 0 {
		c.Network = Liar(c.Network, r.lies)
	}
	var err error
	if n.Node, err = group.Start(n.app, c); err != nil {
		return err
	}
	n.accused = cmp.Or(r.nodes[m], n).accused
	r.nodes[m] = n
	r.checkProofs(n)
	client := r.newClient(p, id%2) // a correct one, also beside a faulty node
	p.Work(func(ctx context.Context) error {
		defer r.checkProofs(n)
		return r.operate(ctx, p, client)
	})
	select {
	case <-sched.Case(p.Scheduler, n.Done()):
	case <-sched.Wait(p.Scheduler, p.Stopping.Done()):
	}
	return errors.Join(client.Close(), n.Shutdown(context.Background()))
}

func (r *run) checkProofs(n *node) {
	before, proofs := slices.Clone(n.accused), n.Proofs()
	if n.app.history == nil || n.process.Stopping.Err() != nil || n.ReadStale(func() {}) != nil {
		return
	}
	for _, id := range before {
		if !slices.ContainsFunc(proofs, func(p group.Proof) bool { return p.Node == id }) {
			r.w.Failf("proofs are kept", "%s has lost its proof against node %d", n.process.Name, id)
		}
	}
	for _, p := range proofs {
		if !slices.Contains(n.accused, p.Node) {
			if _, err := r.members.VerifyProof(p.Data); err != nil || p.Node <= r.correct {
				r.w.Failf("only faulty nodes are accused", "%s has a proof against node %d, whose verification returns: %v", n.process.Name, p.Node, err)
			}
			n.accused = append(n.accused, p.Node)
		}
	}
}

// sends checks each message that leaves a node (scenario Y06).
func (r *run) sends(_ machine.Durable, _ machine.NodeID, m machine.Message) bool {
	v, ok := m.(bft.Vote)
	if at := [2]uint64{uint64(v.Signer), v.View}; ok && v.Signer <= r.correct && !slices.Contains(r.votes[at], v) {
		for _, earlier := range r.votes[at] {
			if e := (bft.Equivocation{First: earlier, Second: v}); e.Verify(r.keys) {
				r.w.Failf("a correct node never signs twice", "%v", e)
			}
		}
		r.votes[at] = append(r.votes[at], v)
	}
	return true
}

// check waits until all correct nodes have applied all commands.
func (r *run) check() {
	r.w.Eventually(func() error {
		for _, m := range r.w.Machines[:r.correct] {
			if app := r.nodes[m].app; app.count != len(r.applied) {
				return fmt.Errorf("node %d has applied %d commands of %d: %+v", m.ID, app.count, len(r.applied), r.nodes[m].Status())
			}
		}
		return nil
	})
}

// network is the network of a node or a client. It routes connections to and from
// the twins, and has the hooks that the simulator needs.
type network struct {
	transport.Network
	*run
	process      *sim.Process
	twin, client bool
}

func (n *network) Scheduler() *sched.Scheduler { return n.process.Scheduler }

func (n *network) Dial(ctx context.Context, address string) (net.Conn, error) {
	side := n.side[n.process.Machine.Address]
	if n.client && n.lies&Deceive != 0 && n.process.Rand().IntN(4) == 0 {
		address = n.members.Nodes[n.correct].Address // a liar intercepts the connection
	}
	if n.twin && n.side[address] != side {
		return nil, errors.New("that node talks to the other twin")
	} else if len(n.twins) > 0 && address == n.twins[0].Address {
		address = n.twins[side].Address
	}
	return n.Network.Dial(ctx, address)
}

func (n *network) Hooks(keys *format.Keys) hook.Set {
	n.keys = keys.Votes
	keys.Votes = cachedVotes{keys.Votes, n.signed}
	keys.SignFunc = func(key ed25519.PrivateKey, message []byte) []byte {
		signature := ed25519.Sign(key, message)
		n.signed[string(key[ed25519.SeedSize:])+string(signature)+string(message)] = true
		return signature
	}
	keys.VerifyFunc = func(key ed25519.PublicKey, message, signature []byte) bool {
		return len(signature) == ed25519.SignatureSize && n.signed[string(key)+string(signature)+string(message)] || ed25519.Verify(key, message, signature)
	}
	// Each end states its key truthfully, which TLS would enforce.
	return hook.Set{Handshake: func(conn net.Conn, _ bool) (net.Conn, ed25519.PublicKey, error) {
		if n.twin {
			n.twinConns = append(n.twinConns, conn)
		}
		key := make([]byte, ed25519.PublicKeySize)
		_, err := conn.Write(keys.Own[ed25519.SeedSize:])
		if err == nil {
			_, err = io.ReadFull(conn, key)
		}
		return conn, key, err
	}}
}

type cachedVotes struct {
	bft.Keys
	signed map[string]bool
}

func (c cachedVotes) Sign(s bft.Statement, id machine.NodeID) bft.Signature {
	v := bft.Vote{Statement: s, Signature: c.Keys.Sign(s, id)}
	c.signed[string(v.AppendTo(nil))] = true
	return v.Signature
}

func (c cachedVotes) Verify(s bft.Statement, signature bft.Signature) bool {
	return c.signed[string(bft.Vote{Statement: s, Signature: signature}.AppendTo(nil))] || c.Keys.Verify(s, signature)
}
