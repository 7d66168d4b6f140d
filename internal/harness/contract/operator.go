package contract

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
)

// attemptTimeout is the deadline of one attempt at a task that must finish.
const attemptTimeout = time.Minute

// administer tries a task or a backup, and may give up at any stage.
func (t *trial) administer() {
	what, task := "a task", t.work.Administer
	if t.work.Backup != nil && (task == nil || t.oneIn(3)) {
		what, task = "a backup", func(ctx context.Context, c *service.Client) error {
			_, err := t.work.Backup(ctx, c)
			return err
		}
	}
	if task == nil || len(t.healthy()) == 0 {
		return
	}
	t.tasks++
	defer func() { t.tasks-- }()
	timeout := 5 * time.Second
	if t.oneIn(4) {
		timeout >>= t.Rand().IntN(11)
	}
	if err := t.call(t.anyClient(), timeout, failoverBound, task); err != nil {
		t.Logf("operator: %v", err)
		t.tell("task", "%s fails", what)
	} else {
		t.tell("task", "%s succeeds", what)
	}
}

// insist repeats a task at healthy members, except for some, until it succeeds.
func (t *trial) insist(promise service.Promise, what string, task service.Call, except ...*node) bool {
	return t.demand(promise, "tasks finish", t.run.Within(taskBound, func() error {
		n := pick(t, without(t.healthy(), except...)...)
		err := t.call(n.client(), attemptTimeout, failoverBound, task)
		if t.Logf("operator: %s at %v: %v", what, n, err); err != nil {
			return fmt.Errorf("cannot %s for %v: %w", what, taskBound, err)
		}
		return nil
	}))
}

func (t *trial) changeable() bool { return t.d.Membership != service.Fixed && t.run.Consensus() }

// recruit starts a node that is to become a member.
func (t *trial) recruit() *node {
	n := t.addNode()
	n.peers, n.join = peersOf(append(t.healthy(), n)), t.d.Membership != service.Configured
	if n.join {
		n.excused = true // until it reaches a member
		t.start(n)
		t.demandStart(service.Operable, n)
		n.excused = false
	}
	return n
}

// changeTo returns the task that makes nodes the members.
func (t *trial) changeTo(nodes []*node) service.Call {
	for _, n := range without(t.nodes, nodes...) {
		n.excused = true // a removed node stops
	}
	return func(ctx context.Context, c *service.Client) error { return t.work.Change(ctx, c, peersOf(nodes)) }
}

// change makes nodes the members, and switches the others off as soon as the
// service says that it is done.
func (t *trial) change(promise service.Promise, nodes []*node) {
	t.tell("members", "the members change from %v to %v", t.Members(), idsOf(nodes))
	leaving := without(t.members, nodes...)
	if t.work.Change != nil && !t.insist(promise, "change the members", t.changeTo(nodes), leaving...) {
		return
	}
	t.members = nodes
	for _, n := range without(t.nodes, nodes...) {
		if n.fault = dead; t.d.Membership == service.Agreed {
			t.powerOff(n)
		} else {
			t.stop(n)
		}
	}
	if t.d.Membership == service.Configured {
		t.reconfigure(nodes, nodes)
	}
	for _, n := range t.healthy() {
		n.excused = false
		if t.work.Members != nil {
			t.demand(service.Honest, "a change that is reported is done", t.run.Within(failoverBound, func() error { return t.knowsMembers(n) }))
		}
	}
}

func (t *trial) knowsMembers(n *node) error {
	return t.call(n.client(), callTimeout, deadlineSlack, func(ctx context.Context, c *service.Client) error {
		members, err := t.work.Members(ctx, c)
		if err == nil && !slices.Equal(members, t.Members()) {
			return fmt.Errorf("%v has the members %v, expected %v", n, members, t.Members())
		}
		return err
	})
}

// reconfigure restarts nodes with other peers, one after the other.
func (t *trial) reconfigure(nodes, peers []*node) {
	for _, n := range nodes {
		t.stop(n)
		n.peers = peersOf(peers)
		t.start(n)
		t.Sleep(time.Second + t.Jitter(time.Second))
	}
}

// operators begins changes that collide or are interrupted. A last one must succeed.
func (t *trial) operators() {
	t.begin()
	t.fill(64<<10, 4<<10)
	old := t.members
	switch choice := t.Rand().IntN(4); {
	case choice == 3:
		t.shrink()
	case t.d.Membership != service.Agreed:
		t.change(service.Operable, append(without(old, t.victim()), t.recruit()))
	case choice == 0:
		t.collide()
	case choice == 1:
		// The old nodes stay a majority of each set of members.
		added := []*node{t.recruit(), t.recruit()}
		t.interrupt(slices.Concat(old, added))
		if t.tolerated(added...) {
			t.inflict(added[0], dead)
			t.inflict(added[1], dead)
		}
		t.change(service.Operable, old)
	default:
		after := append(without(old, t.victim()), t.recruit())
		t.interrupt(after)
		t.restart(pick(t, after...))
		t.change(service.Operable, after)
	}
	t.change(service.Operable, t.members) // a repetition
	t.demandService(service.Operable)
}

// shrink adds two nodes in one change, and removes two in the next, amid calls.
func (t *trial) shrink() {
	t.change(service.Operable, append(slices.Clone(t.members), t.recruit(), t.recruit()))
	t.demandService(service.Available)
	staying := without(t.members, t.victim())
	t.burst()
	t.change(service.Operable, without(staying, pick(t, staying...)))
}

// collide removes two nodes at once, by two operators at different nodes.
func (t *trial) collide() {
	for len(t.members) < 5 {
		t.change(service.Operable, append(slices.Clone(t.members), t.recruit()))
	}
	first := t.victim()
	leaving := []*node{first, pick(t, without(t.members, first)...)}
	staying := without(t.members, leaving...)
	t.tell("members", "two operators remove %v and %v at once", leaving[0], leaving[1])
	t.Together(2, func(i int) {
		t.Sleep(t.Jitter(4 * t.run.Duration("latency")))
		t.Logf("operator: %v", t.call(staying[i].client(), 10*time.Second, failoverBound, t.changeTo(without(t.members, leaving[i]))))
	})
	t.change(service.Operable, staying)
}

// interrupt begins a change, and gives up on it.
func (t *trial) interrupt(nodes []*node) {
	t.tell("members", "a change of the members to %v is interrupted", idsOf(nodes))
	t.Logf("operator: %v", t.call(nodes[0].client(), 4*time.Second>>t.Rand().IntN(11), failoverBound, t.changeTo(nodes)))
}

// newAddresses restarts one node or all on other hosts. Either their names follow
// some time later, or the operator gives all nodes the new addresses.
func (t *trial) newAddresses() {
	t.begin()
	if t.changeable() && t.oneIn(2) { // which may store the addresses
		t.change(service.Operable, append(slices.Clone(t.members), t.recruit()))
	}
	t.administer()
	moved, byName := pick(t, t.members, []*node{t.victim()}), t.oneIn(2)
	t.burst()
	for _, n := range moved {
		t.halt(n)
	}
	for _, n := range moved {
		name := n.host
		n.host += "b"
		if byName {
			t.Net().Name(name, "nowhere")
			t.After(t.Jitter(15*time.Second), func() { t.Net().Name(name, n.host) })
		} else {
			n.address = n.host + ":7000"
		}
	}
	for _, n := range moved {
		n.peers = peersOf(t.members)
		t.start(n)
	}
	if byName {
		t.tell("addresses", "the nodes %v move, and their names resolve late", idsOf(moved))
		t.Sleep(15 * time.Second)
	} else {
		t.tell("addresses", "the nodes %v get new addresses", idsOf(moved))
		t.reconfigure(without(t.members, moved...), t.members)
		t.reconnect()
	}
	t.demandService(service.Operable)
}
