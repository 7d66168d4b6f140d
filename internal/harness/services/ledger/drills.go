package ledger

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// drill takes a healthy, idle cluster through a situation that planned faults seldom
// produce. No other fault interferes, so it can demand exact outcomes and times.
type drill struct {
	name   string
	rarity int // it is in one of so many runs
	run    func(*planned)
}

// drills need at least three voters and no witness. The last two add nodes.
var drills = []drill{
	{"lost responses", 2, (*planned).drillLostResponses},
	{"a crowd of clients", 5, (*planned).drillCrowd},
	{"an idle client", 3, (*planned).drillIdleClient},
	{"too many connections", 4, (*planned).drillConnectionLimit},
	{"a shutdown amid commands", 4, (*planned).drillDrain},
	{"a killed leader", 1, (*planned).drillFailover},
	{"a stuck leader", 6, (*planned).drillStuckLeader},
	{"a stuck follower", 2, (*planned).drillStuckFollower},
	{"a preferred leader", 6, (*planned).drillPriority},
	{"concurrent edits", 3, (*planned).drillEdits},
	{"errors of the application", 2, (*planned).drillErrors},
	{"an upgrade", 4, (*planned).drillUpgrade},
	{"all nodes are replaced", 10, (*planned).drillNewNodes},
	{"many learners", 16, (*planned).drillLearners},
}

func (r *planned) runDrills() {
	if !r.Consensus() && len(r.Members()) >= 3 {
		r.drillMinority()
		r.drillLostResponses()
	}
	if !r.cluster.Repairable() {
		return
	}
	if r.Duration("replace-dead") > 0 { // any outage may change the voters
		r.drillReplacement()
		return
	}
	for _, d := range drills {
		if r.oneIn(d.rarity) {
			r.Logf("drill: %s", d.name)
			d.run(r)
			r.awaitHealth()
		}
	}
}

func (r *planned) machine(id machine.NodeID) *sim.Machine { return r.w.Machines[id-1] }
func (r *planned) anyMember() machine.NodeID              { return pick(r.Rand(), r.Members()) }

func without(ids []machine.NodeID, id machine.NodeID) []machine.NodeID {
	return slices.DeleteFunc(slices.Clone(ids), func(other machine.NodeID) bool { return other == id })
}

func (r *planned) write(ctx context.Context, c *service.Client) error {
	return r.send(ctx, c, r.newCommand(0, 0))
}

func (r *planned) readFirst(ctx context.Context, c *service.Client) error { return r.read(ctx, c, 0) }

func (r *planned) awaitHealth() {
	for _, id := range r.Members() {
		r.insist(id, func(ctx context.Context, c *service.Client) error { return nodeOf(c).Health(ctx) })
	}
}

// leaderAt returns the leader that a running node knows.
func (r *planned) leaderAt(id machine.NodeID) machine.NodeID {
	leader, _ := r.cluster.Node(id).Groups[0].Leader()
	return leader
}

// roles waits until all members are healthy. followers are the other voters, in a
// random order.
func (r *planned) roles() (leader machine.NodeID, followers, learners []machine.NodeID) {
	r.awaitHealth()
	r.w.Await("a member leads", func() bool {
		leader = r.leaderAt(r.anyMember())
		return leader != 0 && r.leaderAt(leader) == leader
	})
	for _, m := range members(r.Client(leader)) {
		if m.Kind == replicated.Learner {
			learners = append(learners, m.ID)
		} else if m.ID != leader {
			followers = append(followers, m.ID)
		}
	}
	r.Rand().Shuffle(len(followers), func(i, j int) { followers[i], followers[j] = followers[j], followers[i] })
	return leader, followers, learners
}

// takeDown kills a node, and keeps it down until restart is called.
func (r *planned) takeDown(id machine.NodeID) (restart func()) {
	restart = r.machine(id).Hold()
	r.machine(id).Kill()
	return restart
}

// drillPriority restarts a follower with a priority. It must not take over while
// it is stuck in Apply, and must do so afterwards.
func (r *planned) drillPriority() {
	_, followers, _ := r.roles()
	id := followers[0]
	h := r.healthOf(id)
	h.priority = 1
	r.machine(id).Kill()
	if leader, _, _ := r.roles(); leader != id && r.oneIn(2) {
		heal := r.stallSpares([]machine.NodeID{id}, leader)
		r.Sleep(2 * r.Election())
		r.checkNotElected(id, leader)
		heal()
	}
	r.w.Await("the preferred node leads", func() bool { return r.leaderAt(id) == id })
	h.priority = 0
	r.machine(id).Kill()
}

// checkNotElected demands that a node with a priority that lags leaves a leader alone.
func (r *planned) checkNotElected(id, leader machine.NodeID) {
	if s, err := r.cluster.Node(id).Groups[0].Status(); err != nil || !s.Slow || s.Leader != leader {
		return
	}
	for range 12 {
		if r.Sleep(r.Election()); r.leaderAt(id) == id {
			r.Fail(service.Available, "a preferred node leads only if it can serve", fmt.Sprintf("node %d is stuck in Apply, and has replaced node %d", id, leader))
		}
	}
}

// drillDrain demands that a graceful shutdown completes the commands in flight.
func (r *planned) drillDrain() {
	if r.Election() < time.Second { // the timeout of the shutdown depends on it
		return
	}
	c := r.Client(r.anyMember())
	r.insist(c.ID, r.write)
	left := 3
	for range left {
		c.Go(func() {
			left--
			if err := r.write(context.Background(), c); err != nil {
				r.Fail(service.Graceful, "Shutdown drains commands", fmt.Sprintf("at %s: %v", c.Name, err))
			}
		})
	}
	for left > 0 {
		r.Sleep(r.Duration("latency") / 4)
	}
	r.machine(c.ID).Stop()
}

// drillFailover demands that the followers of a killed leader skip the election timeout.
func (r *planned) drillFailover() {
	if r.Bool("leases") || r.Duration("latency")+r.Duration("sync")+r.Duration("lag") > r.Election()/100 {
		return
	}
	splitVote, err := r.failOver()
	if splitVote { // they take turns, but turns can coincide if one notices the failure later
		r.awaitHealth()
		_, err = r.failOver()
	}
	if err != nil {
		r.Fail(service.Available, "failover is on time", err.Error())
	}
}

// failOver kills the leader, and returns an error unless it soon has a successor.
// splitVote means that an election has begun in time, and has had no winner.
func (r *planned) failOver() (splitVote bool, _ error) {
	r.Sleep(3 * time.Second) // the transport backs off after a short connection
	leader, followers, _ := r.roles()
	observer := r.cluster.Node(followers[0]).Groups[0]
	_, before := observer.Leader()
	defer r.takeDown(leader)()
	err := r.awaitSuccessor(leader, followers[0], 100*time.Millisecond+r.Election()/2, "was killed")
	_, after := observer.Leader()
	return err != nil && after > before, err
}

// drillStuckLeader demands that a leader whose Apply hangs transfers leadership, and
// does so again the next time. The bound is below the ten election timeouts after which
// a leader resigns in any case, so it must notice that a follower has applied more.
func (r *planned) drillStuckLeader() {
	leader, followers, _ := r.roles()
	h := r.healthOf(leader)
	for range 2 {
		r.insist(leader, func(ctx context.Context, c *service.Client) error { return callerOf(c, 0).Transfer(ctx, leader) })
		r.insist(followers[0], r.write)
		h.stuck = true
		r.doUntimed(r.Client(followers[0]), r.newCommand(0, 0))
		r.demandSuccessor(leader, followers[0], 9*r.Election(), "got stuck in Apply")
		h.stuck = false
		r.awaitUntimed()
		r.awaitHealth()
	}
}

// drillStuckFollower fills the backlog of a follower whose Apply hangs, and demands that
// it refuses entries. A snapshot then supersedes the backlog, which must leak nothing.
func (r *planned) drillStuckFollower() {
	padding := r.Int("snapshot-bytes") / 4 // the backlog holds about 8 such commands
	if r.Int("limits-divisor") == 1 || padding > 1<<10 {
		return
	}
	leader, followers, _ := r.roles()
	h := r.healthOf(followers[0])
	h.stuck = true
	backlogAfter := func(commands int) (size int, full bool) {
		for range commands {
			r.Eventually(func() error { return r.command(r.cluster.Node(leader), padding, clientBound) })
			r.Sleep(50 * time.Millisecond)
		}
		r.Sleep(r.Election()) // so that the follower handles the messages that it has let in
		return r.cluster.Backlog(r.cluster.Node(followers[0]))
	}
	before, full := backlogAfter(16)
	after, _ := backlogAfter(8)
	if full && after > before {
		cause := fmt.Sprintf("the backlog of node %d was full with %d bytes, and has grown to %d", followers[0], before, after)
		r.Fail(service.Bounded, "queues are bounded", cause)
	}
	r.insist(leader, r.compact)
	h.stuck, h.cost = false, r.Election() // the leader learns of the gap once the backlog has room
	r.Sleep(5 * r.Election())
	h.cost = 0
	r.insist(followers[0], r.readFirst)
	if err := r.Leaked(); err != nil {
		r.Fail(service.Bounded, service.NoLeaks, err.Error())
	}
}

func (r *planned) demandSuccessor(leader, at machine.NodeID, bound time.Duration, event string) {
	if err := r.awaitSuccessor(leader, at, bound, event); err != nil {
		r.Fail(service.Available, "failover is on time", err.Error())
	}
}

func (r *planned) awaitSuccessor(leader, at machine.NodeID, bound time.Duration, event string) error {
	return r.Within(bound, func() error {
		if now := r.leaderAt(at); now == 0 || now == leader {
			return fmt.Errorf("node %d knows no other leader %v after node %d %s", at, bound, leader, event)
		}
		return nil
	})
}

// drillMinority isolates a node that has just served a read, and so may have a lease.
// The rest of a minority fails during the change of the view. The others must go on, and
// the isolated node must not read what they have overwritten.
func (r *planned) drillMinority() {
	ids := r.Members()
	r.Rand().Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	minority := (len(ids) - 1) / 2
	r.insist(ids[0], r.readFirst)
	isolated := r.Client(ids[0])
	ends := []func(){r.w.Cut(func(from, to string) bool { return from == isolated.Name || to == isolated.Name })}
	for _, id := range ids[1:minority] {
		r.Sleep(r.Jitter(2 * r.Election()))
		ends = append(ends, r.takeDown(id))
	}
	for _, id := range ids[minority:] {
		r.insist(id, r.write)
		_ = r.In(isolated, 10*time.Millisecond, r.readFirst) // which reports a stale result
		r.insist(pick(r.Rand(), ids[minority:]), r.readFirst)
	}
	for _, end := range ends {
		end()
	}
	r.awaitHealth()
}

// drillErrors lets the application fail while its node compacts the log. A node with a
// database must stop. Any other must report the error, and keep its last snapshot.
func (r *planned) drillErrors() {
	c := r.Client(r.anyMember())
	m, h := r.machine(c.ID), r.healthOf(c.ID)
	if nodeOf(c).hasDatabase() {
		r.Go(func() {
			if r.In(c, 10*r.Election(), r.write) == nil {
				_ = r.In(c, 10*r.Election(), r.compact) // the node stops
			}
		})
		r.failIn(pick(r.Rand(), []string{"ApplyBatch", "Commit", "Sync"}), sim.Fault{For: time.Second}, m)
		return
	}
	h.unwritable = true
	r.insist(c.ID, r.write)
	_ = r.At(c.ID, r.compact) // it does nothing beside another snapshot
	if r.At(c.ID, func(ctx context.Context, c *service.Client) error { return r.fetchBackup(ctx, c, 0, io.Discard) }) == nil {
		r.Fail(service.Honest, reportsAreTrue, fmt.Sprintf("a backup at %s succeeds although the application's snapshot has failed", c.Name))
	}
	h.unwritable = false
	if r.oneIn(2) {
		m.Kill()
	}
	r.insist(c.ID, r.checkCompact)
}

// drillUpgrade upgrades the nodes, and then downgrades one. A command of the new
// version must wait for the last node, and the downgraded one must not serve.
func (r *planned) drillUpgrade() {
	last := r.anyMember()
	others := without(r.Members(), last)
	for _, id := range others {
		r.upgradeNode(r.machine(id))
	}
	r.awaitHealth()
	v := r.newVisitor(others...)
	defer v.leave()
	doVersion := func() error {
		cmd := r.newCommand(0, 0)
		r.ledgers[0].versioned[cmd.ID] = true
		return r.In(pick(r.Rand(), []*service.Client{v.Client, r.Client(others[0])}), 10*r.Election(), func(ctx context.Context, c *service.Client) error {
			return r.sendBy(c, cmd, func(encoded string) (string, error) { return callerOf(c, 0).DoVersion(ctx, 1, encoded) })
		})
	}
	m, h := r.machine(last), r.healthOf(last)
	if h.outdated {
		restart := r.takeDown(last)
		if r.oneIn(2) { // so that it has not received the version of the last node
			r.machine(others[0]).Kill()
		}
		r.Eventually(func() error {
			if err := doVersion(); !errors.Is(err, replicated.ErrVersion) {
				return errors.Join(fmt.Errorf("node %d has version 0, and DoVersion does not return ErrVersion", last), err)
			}
			return nil
		})
		h.outdated = false
		restart()
	}
	r.Eventually(doVersion)
	if r.oneIn(2) {
		r.insist(last, r.compact)
	}

	defer m.Excuse()()
	h.outdated = true
	m.Kill()
	if r.Within(3*time.Second, func() error { return r.At(last, r.readFirst) }) == nil {
		r.Failf(versions, "node %d serves with version 0, although the log requires version 1", last)
	}
	r.upgradeNode(m)
}

// compact takes a snapshot of all that is committed.
func (r *planned) compact(ctx context.Context, c *service.Client) error {
	if err := r.read(ctx, c, 0); err != nil {
		return err
	}
	return nodeOf(c).groups[0].Compact()
}
