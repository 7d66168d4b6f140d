package contract

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// trial is one cluster in one scenario. It is the service.Driver of its workload.
type trial struct {
	Platform
	service.Thread
	d        *service.Description
	scenario scenario
	run      *service.Run
	work     *service.Workload
	outcome  *Outcome
	// prefix begins the names of its hosts.
	prefix string
	// adjust, unless it is nil, changes the configuration of each node.
	adjust func(*service.Process)
	// inDNS gives the nodes addresses that they keep on another host.
	inDNS bool
	// named says that the cluster changes its members by itself: see names.go.
	named bool

	// nodes has all that there ever were, by their number minus 1.
	nodes, members []*node
	outside        []*process
	programs       int // that have been outside
	// story has what was done to the cluster, for the message of a failure.
	story []string

	// paused keeps the clients from beginning operations.
	paused    bool
	tasks     int // the operator's tasks and the second faults in progress
	meddler   meddler
	replacing bool
	finishing bool
	// brokenLink is down in both directions, and bandwidth limits all links.
	brokenLink [2]*node
	bandwidth  int
	bottleneck bottleneck
	// partitioned says that the isolated nodes reach each other.
	partitioned bool
	// longestFault is the longest time for which running nodes have endured a long fault.
	longestFault time.Duration
}

func newTrial(p Platform, d *service.Description, s scenario, settings service.Settings, o *Outcome, prefix string) *trial {
	t := &trial{Platform: p, Thread: p.Main(), d: d, scenario: s, outcome: o, prefix: prefix, paused: true}
	settings["nodes"] = strconv.Itoa(Size(d, s.name, settings.Int("nodes")))
	t.run = &service.Run{Thread: t.Thread, Settings: settings, Driver: t, Patience: service.RecoveryBound}
	t.named = s.name == NamedLongFaults
	t.run.Long, t.run.Named = IsLong(s.name), t.named
	t.work = d.New(t.run)
	return t
}

// begin founds the cluster, and lets its clients work for a while.
func (t *trial) begin() {
	for range t.run.Int("nodes") {
		t.members = append(t.members, t.addNode())
	}
	t.Together(len(t.members), func(i int) {
		n := t.members[i]
		if n.peers = peersOf(t.members); t.oneIn(8) {
			t.falseStart(n)
		}
		t.start(n)
	})
	t.demandHealth()
	t.connect()
	t.paused = false
	t.planMeddling()
	t.Sleep(time.Second + t.Jitter(3*time.Second))
}

// settle stops the clients while the checker looks at the serving nodes.
func (t *trial) settle() {
	t.pause()
	t.outcome.Demands[service.Consistent]++
	t.work.Check()
	t.paused = false
}

// tell adds an event to the story. kind counts it as a fault.
func (t *trial) tell(kind, format string, args ...any) {
	event := fmt.Sprintf(format, args...)
	t.Logf("FAULT %s", event)
	t.story = append(t.story, event)
	t.outcome.Faults[kind]++
	t.planMeddling()
}

// demand counts a check of a promise, which is broken unless err is nil. It reports
// whether the promise has held.
func (t *trial) demand(promise service.Promise, property string, err error) bool {
	t.outcome.Demands[promise]++
	if err != nil {
		t.Fail(promise, property, err.Error())
		t.Sleep(time.Nanosecond)
	}
	return err == nil
}

// storyLength is how many events the message of a failure has.
const storyLength = 12

func (t *trial) Fail(promise service.Promise, property, message string) {
	o := t.outcome
	if o.Failure != nil {
		return
	}
	if promise == service.Consistent && len(t.story) > 0 {
		promise = t.scenario.promise
	}
	if len(t.story) > 0 {
		message += "\nafter: " + strings.Join(t.story[max(len(t.story)-storyLength, 0):], "; ")
	}
	o.Failure = &Failure{promise, property, message}
	t.Logf("VIOLATION of %v", o.Failure)
	t.Stop()
}

func (t *trial) Members() []machine.NodeID { return idsOf(t.members) }
func (t *trial) Serving() []machine.NodeID { return idsOf(t.healthy()) }
func (t *trial) Calm() bool                { return t.paused }

func (t *trial) Client(id machine.NodeID) *service.Client { return t.nodeWith(id).client() }

// healthy returns the members that no fault keeps from serving.
func (t *trial) healthy() []*node {
	return slices.DeleteFunc(slices.Clone(t.members), func(n *node) bool { return !n.healthy() })
}

// someone returns a random healthy member.
func (t *trial) someone() *node { return pick(t, t.healthy()...) }

// victim returns a healthy member, which is often the leader.
func (t *trial) victim() *node {
	if leader := t.leader(t.someone()); leader != nil && slices.Contains(t.healthy(), leader) && t.oneIn(2) {
		return leader
	}
	return t.someone()
}

func (t *trial) oneIn(n int) bool { return t.Rand().IntN(n) == 0 }

// moment returns a duration up to most, with each of four orders of magnitude equally likely.
func (t *trial) moment(most time.Duration) time.Duration {
	most >>= t.Rand().IntN(13)
	return most - t.Jitter(most/2)
}

func pick[T any](t *trial, from ...T) T { return from[t.Rand().IntN(len(from))] }

func without(nodes []*node, gone ...*node) []*node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool { return slices.Contains(gone, n) })
}

func idsOf(nodes []*node) (ids []machine.NodeID) {
	for _, n := range nodes {
		ids = append(ids, n.id)
	}
	slices.Sort(ids)
	return ids
}

func peersOf(nodes []*node) replicated.Peers {
	peers := replicated.Peers{}
	for _, n := range nodes {
		peers[n.id] = n.address
	}
	return peers
}
