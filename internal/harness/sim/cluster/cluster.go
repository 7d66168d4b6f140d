// Package cluster simulates the nodes of package replicated, for Tenet's own
// tests. It runs any application, and an operator who reconfigures, repairs and
// restores the nodes.
//
// After a membership change, a node that serves a read must know the new
// members. Operator mistakes must be rejected. With the setting replace-dead,
// the number of voters must never change, and a spare that has caught up must
// replace a dead voter, but not early. Package logrules has the step rules of
// the log.
package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/logrules"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Settings are those of a system that uses this package.
var Settings = append(slices.Clone(service.LogSettings),
	sim.Choice("remote-clients", "0 1 1 2"),
	sim.Choice("limits-divisor", "1 1 1024 4096"),
	sim.Choice("first-start", "right right right right invalid other-limits"),
)

// Faults are the keys of the faults in Cluster.Service. One that is repeated is more likely.
var Faults = []string{"transfer", "members", "members", "members", "corruption", "restore", "recover", "wrong-setting", "wrong-node", "half-requests", "unmounted"}

// Marks returns the prefixes of the marks of a cluster, with those of its application.
func Marks(own ...string) []string { return append(own, "replicated", "operator") }

// Application is what runs on the cluster.
type Application struct {
	// Groups is how many instances share each node, at least 1. With more, the
	// operator neither changes members nor restores.
	Groups int
	// Configure, unless it is nil, completes a node's configuration.
	Configure func(*replicated.Config)
	// Read, unless it is nil, starts a read at a leader whose voters have just
	// changed. Clients seldom meet that moment. It must not wait.
	Read func(*Node)
	// Write sends a command with so many extra bytes to the first group, for Drill.
	Write func(ctx context.Context, n *Node, padding int) error
	// Change, unless it is nil, is how the operator changes the members, also of
	// several groups. It is called at a node that stays. All members are voters,
	// and never fewer than at the start.
	Change func(context.Context, *Node, []replicated.Member) error
	// MinMembers, unless it is nil, is the size below which Change does not shrink.
	MinMembers func() int
	// Backup is called before a backup is requested. Its result is called with the
	// backup's log index when all processes are gone, and the cluster is about to
	// start from the backup. If it is nil, the operator never restores.
	Backup func() (restored func(index uint64))
	// Recovered is called when all processes are gone, and one node is about to
	// start after replicated.Recover. It must keep the entries up to index, and may
	// apply any other command that was sent. If it is nil, the operator never
	// recovers.
	Recovered func(index uint64)
	// DeleteDatabase, unless it is nil, deletes that of a node that is down.
	DeleteDatabase func(*sim.Machine)
	// ReplaceDead is that of replicated.Config.
	ReplaceDead time.Duration
	// Placed, unless it is nil, returns all groups of a node whose application
	// creates groups and chooses the voters itself. Node.Groups has only the first.
	Placed func(*Node) []*replicated.Node
}

// Grouped is the service.Node of a service on package replicated.
type Grouped interface {
	service.Node
	// Groups returns Node.Groups.
	Groups() []*replicated.Node
}

// Node is a node that has started.
type Node struct {
	*sim.Process
	Groups []*replicated.Node
	// Local is what the description has started.
	Local service.Node
}

// Cluster is the cluster of one run.
type Cluster struct {
	w         *sim.World
	described *sim.Described
	app       Application
	// members are those after the operator's last change.
	members []replicated.Member
	// starts has what each node is started with, and nodes its latest incarnation.
	starts map[machine.NodeID]*start
	nodes  map[machine.NodeID]*Node
	// outside are the processes of remote clients, and console that of the operator.
	outside []*sim.Process
	console *sim.Process
	busy    bool // the operator does one task at a time
	formed  bool // each member has been ready
	// inspected counts the files that checkCopies has copied.
	inspected int
	// rules has those of each group since the cluster was founded.
	rules map[uint64]*logrules.Group
	// receiving has the nodes that have stored a part of a snapshot, and not the last.
	receiving map[machine.NodeID]bool
	// results, admitted and backlogs have the last values of these gauges, by process.
	results, admitted, backlogs map[*sched.Scheduler]int
}

type start struct {
	peers replicated.Peers
	join  bool
	// mistake, unless it is nil, changes the configuration.
	mistake func(*replicated.Config)
	// process is the last one that has run the node, and leases its Config.Leases.
	process *sim.Process
	leases  bool
	// started ends the excuse of a node that joins.
	started func()
	// leaving says that the node is being removed, and err is that of its last run.
	leaving bool
	err     error
}

// Of returns a cluster that runs a described service, whose nodes are Grouped.
func Of(s *sim.Described, app Application) *Cluster {
	w := s.World
	c := &Cluster{w: w, described: s, app: app, starts: map[machine.NodeID]*start{}, nodes: map[machine.NodeID]*Node{}, console: w.Outside("operator")}
	c.receiving = map[machine.NodeID]bool{}
	s.Members = c.Replicas
	c.watchBounds()
	w.Go(c.keepBusy)
	c.found(w.Machines)
	w.CreateCluster()
	c.spoilFirstStart(w.Machines[w.Rand().IntN(len(w.Machines))])
	return c
}

// found makes machines the first nodes of a cluster, and starts remote clients.
func (c *Cluster) found(machines []*sim.Machine) {
	c.members, c.outside, c.formed = nil, nil, false
	c.rules = map[uint64]*logrules.Group{}
	for _, m := range machines {
		c.members = append(c.members, replicated.Member{ID: m.ID, Kind: replicated.Voter, Address: m.Address})
	}
	for _, m := range machines {
		c.starts[m.ID] = &start{peers: c.peers()}
	}
	for i := 0; c.described.Description.Dial != nil && i < c.w.Int("remote-clients"); i++ {
		c.outside = append(c.outside, nil)
		c.startRemote(i)
	}
}

// startRemote starts a process outside. A client that was partitioned while all
// members were replaced cannot find the new ones, so the operator restarts it some
// time after the last of its first members has gone.
func (c *Cluster) startRemote(i int) {
	p, first := c.w.Outside(fmt.Sprint("client", i+1)), c.Replicas()
	c.outside[i] = p
	p.Go(func() { c.remote(p) })
	c.w.Go(func() {
		c.w.Sleep(10 * time.Second) // at the end of a run, all machines are retired
		for !p.Killed() && slices.ContainsFunc(first, func(id machine.NodeID) bool { return !c.w.Machines[id-1].Retired() }) {
			c.w.Sleep(10 * time.Second)
		}
		if !p.Killed() {
			p.Kill()
			c.startRemote(i)
		}
	})
}

func (c *Cluster) peers() replicated.Peers {
	peers := replicated.Peers{}
	for _, m := range c.members {
		peers[m.ID] = m.Address
	}
	return peers
}

// Service returns the service, to which the application may add faults and checks.
func (c *Cluster) Service() sim.Service {
	return c.withReplacement(sim.Service{
		Node: c.run, Leader: c.leader, Check: c.check, Grow: c.addMember, Health: c.checkMembers, Backed: c.backed, Watch: c.watch,
		Faults: map[string]func(sim.Fault, *sim.Machine) bool{
			"transfer": c.transfer, "members": c.Alone(c.changeMembers), "corruption": c.Alone(c.corrupt),
			"restore": c.Alone(c.restore), "recover": c.Alone(c.recoverNode), "half-requests": c.sendHalfRequests,
			"wrong-setting": c.Alone(c.misconfigure), "wrong-node": c.Alone(c.runWrongNode), "unmounted": c.Alone(c.unmount),
		},
	})
}

// consensus reports whether the log can change members and be repaired.
func (c *Cluster) consensus() bool { return c.w.Consensus() }

func (c *Cluster) config(p *sim.Process) replicated.Config {
	s, config := c.starts[p.Machine.ID], c.w.LogConfig()
	config.ID, config.Peers, config.Join, config.Application = p.Machine.ID, maps.Clone(s.peers), s.join, "simulated"
	config.Logger, config.Folder, config.Network, config.ReplaceDead = p.Logger, p.Folder, p.Network, c.app.ReplaceDead
	if !c.consensus() && c.scaled() && c.drillsLog() {
		config.Log = c.smallViews
	}
	return config
}

// smallViews is a recovery strategy whose state transfers take several messages.
// Package recovery does not scale that limit.
func (c *Cluster) smallViews(config replicated.LogConfig) (replog.Protocol, error) {
	strategy := map[string]vr.Strategy{"primary-backup": vr.PrimaryBackup, "chain": vr.Chain, "replay": vr.Replay}[c.w.Setting("log")]
	return vr.New(vr.Config{Strategy: strategy, Nodes: config.Nodes, Timeout: config.ElectionTimeout, MessageBytes: c.w.Scale(4 * mib)})
}

// run is the main function of a node.
func (c *Cluster) run(p *sim.Process) error {
	s := c.starts[p.Machine.ID]
	s.err = nil
	config := c.config(p)
	if c.app.Configure != nil {
		c.app.Configure(&config)
	}
	if s.mistake != nil {
		s.mistake(&config)
	}
	s.process, s.leases = p, config.Leases
	s.err = c.serve(p, config)
	if s.leaving && errors.Is(s.err, replicated.ErrRemoved) {
		return nil
	}
	return s.err
}

func (c *Cluster) serve(p *sim.Process, config replicated.Config) error {
	n, err := c.open(p, config)
	if err != nil {
		return err
	}
	c.nodes[p.Machine.ID] = n
	c.described.Employ(p, n.Local)
	select {
	case <-sched.Case(p.Scheduler, n.Groups[0].Done()):
		err = n.Groups[0].Err()
	case <-sched.Wait(p.Scheduler, p.Stopping.Done()):
	}
	ctx, cancel := p.WithTimeout(context.Background(), 3*config.ElectionTimeout)
	defer cancel()
	return errors.Join(err, Closed(n.Local.Shutdown(ctx)))
}

func (c *Cluster) open(p *sim.Process, config replicated.Config) (*Node, error) {
	local, err := c.described.Description.Start(c.described.Environment(p, config))
	if err != nil {
		return nil, err
	}
	return &Node{Process: p, Groups: local.(Grouped).Groups(), Local: local}, nil
}

// Closed returns the error of a Close, without the parts that say that it was not graceful.
func Closed(err error) error {
	// An error with a text of its own is one failure, even if it has several causes.
	if joined, ok := err.(interface{ Unwrap() []error }); ok && err.Error() == fmt.Sprint(errors.Join(joined.Unwrap()...)) {
		var rest []error
		for _, part := range joined.Unwrap() {
			rest = append(rest, Closed(part))
		}
		return errors.Join(rest...)
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return nil
	}
	return err
}

// remote is the main function of a process outside. It knows only the members of
// the moment when it connects.
func (c *Cluster) remote(p *sim.Process) {
	for s := c.described; ; p.Sleep(100 * time.Millisecond) {
		ctx, cancel := p.WithTimeout(context.Background(), 10*time.Second)
		remote, err := s.Description.Dial(ctx, s.Environment(p, replicated.Config{Peers: c.peers(), Network: p.Network, Logger: p.Logger}))
		if cancel(); err == nil {
			s.Employ(p, remote)
			return
		}
	}
}

func (c *Cluster) dial(ctx context.Context, p *sim.Process, group int) (*replicated.Client, error) {
	addresses := slices.Sorted(maps.Values(c.peers()))
	p.Rand().Shuffle(len(addresses), func(i, j int) { addresses[i], addresses[j] = addresses[j], addresses[i] })
	return replicated.Dial(ctx, addresses, replicated.ClientConfig{Group: uint64(group + 1), Network: p.Network})
}

// Node returns a node that runs, or nil.
func (c *Cluster) Node(id machine.NodeID) *Node {
	if n := c.nodes[id]; n != nil && !n.Killed() {
		return n
	}
	return nil
}

// Replicas returns the IDs of the members that have data.
func (c *Cluster) Replicas() (ids []machine.NodeID) {
	for _, m := range c.members {
		if m.Kind != replicated.Witness {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// At calls f in the process of a node, from the main process.
func (c *Cluster) At(id machine.NodeID, f func(context.Context, *Node) error) error {
	n := c.Node(id)
	if n == nil {
		return errors.Join(fmt.Errorf("node %d does not run", id), c.starts[id].err)
	}
	return c.w.Call(n.Process, 5*c.w.Duration("election-timeout"), func(ctx context.Context) error { return f(ctx, n) })
}

// leader returns the leader of the first group in the highest term.
func (c *Cluster) leader() (leader machine.NodeID) {
	highest := uint64(0)
	for _, m := range c.w.InUse() {
		if n := c.Node(m.ID); n != nil {
			if id, term := n.Groups[0].Leader(); id != 0 && term > highest {
				leader, highest = id, term
			}
		}
	}
	return leader
}

func (c *Cluster) groups(n *Node) []*replicated.Node {
	if c.app.Placed != nil {
		return c.app.Placed(n)
	}
	return n.Groups
}

func ready(ctx context.Context, n *Node) (err error) {
	for _, g := range n.Groups {
		err = errors.Join(err, g.Ready(ctx))
	}
	return err
}

// check is checkMembers after some drills.
func (c *Cluster) check() {
	c.checkOutage()
	// An idle node takes no snapshot that would hide whether it verifies the last one.
	if r := c.w.Rand(); c.scaled() && c.consensus() && r.IntN(4) == 0 {
		id := c.members[r.IntN(len(c.members))].ID
		c.awaitReady(id) // a new spare may not have restored its snapshot yet
		if replaced := c.corruptSnapshot(r, c.w.Machines[id-1]); replaced != nil {
			c.w.Eventually(replaced)
		}
	}
	c.checkMembers()
}

// checkMembers demands that each member is ready, knows the members, reports no problem
// except for corruption that it has survived, and has released its resources.
func (c *Cluster) checkMembers() {
	for _, m := range c.members {
		c.w.Eventually(func() error {
			return c.At(m.ID, func(ctx context.Context, n *Node) error {
				if err := ready(ctx, n); err != nil {
					return err
				}
				for i, g := range c.groups(n) {
					s, err := g.Status()
					if problems := service.OpenProblems(s); err != nil || len(problems) > 0 {
						return errors.Join(err, fmt.Errorf("node %d reports: %s", m.ID, strings.Join(problems, "; ")))
					}
					if i < len(n.Groups) && !c.expected(g.Members()) {
						return fmt.Errorf("node %d has the members %v, expected %v", m.ID, g.Members(), c.members)
					}
				}
				return c.checkIdle(n)
			})
		})
	}
}
