// Package admission keeps a node from serving unless it belongs to its peers' cluster.
//
// The node surveys its peers before it listens, so nodes that start together never wait
// for each other. It surveys them again whenever a handshake is refused. Package
// clusterid has the rules. This package collects their arguments, and executes them.
package admission

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/history"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/hostapi"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

const (
	// foundingDelay is how long a lone founder listens before it runs a group. A
	// program may have one second for Open and its first call.
	foundingDelay = 300 * time.Millisecond
	// FounderRedial limits the pause between attempts to reach a lone founder. It may
	// return on an empty disk, and must be dialed while it listens.
	FounderRedial = foundingDelay * 3 / 4
)

// Members is the part of members.Tracker that a Monitor uses.
type Members interface {
	Neighbors() (_ []machine.NodeID, current bool)
	Unlisted() []machine.NodeID
}

// Fitness is the part of fitness.Guard that a Monitor uses.
type Fitness interface {
	CheckProgress(peer machine.NodeID, seen control.Progress)
	SetIsolation(why error)
	Isolated() bool
}

// Config connects a Monitor to its host.
type Config struct {
	Local
	Life    *lifecycle.Lifecycle
	Logger  *slog.Logger
	Members Members
	Fitness Fitness
	// Describe returns the current description of this node.
	Describe func() *survey.Description
	// AddressOf returns the address of a node, or "".
	AddressOf func(machine.NodeID) string
	// Connections is transport.Transport.Stats.
	Connections func() map[machine.NodeID]transport.PeerStats
}

// Monitor surveys the peers of an open host, and stops the host if it must give way. It
// is safe for concurrent use.
type Monitor struct {
	rt      *sched.Scheduler
	config  Config
	due     lifecycle.Trigger
	callers callers

	// turn is held for a survey and its decision, so that withdrawn does not change in
	// between.
	turn      chan struct{}
	withdrawn atomic.Bool
	seeds     atomic.Pointer[hostapi.Seeds]
	// founding is clusterid.Facts.Founding.
	founding atomic.Bool
	// warning is that of the last decision, or nil.
	warning atomic.Pointer[string]
}

// New returns a Monitor that surveys nothing until Start.
func New(rt *sched.Scheduler, c Config) *Monitor {
	m := &Monitor{rt: rt, config: c, due: lifecycle.NewTrigger(), turn: make(chan struct{}, 1)}
	m.seeds.Store(&hostapi.Seeds{})
	return m
}

// Admit acts on the first survey, before the host listens. hasRecords means that some
// group has records in the log, and alone that the host will call AwaitDialers.
func (m *Monitor) Admit(first FirstSurvey, hasRecords, alone bool) error {
	c := &m.config
	// A directory with records but no dates is of an older release. Its age stays unknown.
	created := c.History.Read().Created.IsZero() && !hasRecords
	if created {
		// A node that arrives late inherits the age of its cluster.
		now := m.rt.Now()
		peers := allies(c.facts(clusterid.Opening, c.Describe()), first.result)
		c.History.Begin(now, history.NewDates(now, oldestFounding(peers, now)), formerPeers(peers))
	}
	defer c.History.Flush()

	m.founding.Store(alone && (created || len(first.yieldedTo) > 0))
	if err := m.decide(clusterid.Opening, first.result, first.lastStop); err != nil {
		return err
	}
	c.History.SetAddress(c.Node.Address())
	return datadir.ForgetRivals(c.Dir)
}

// Start starts the goroutine that repeats the survey.
func (m *Monitor) Start() {
	m.config.Life.OnRequest(m.due, survey.Timeout, m.resurvey)
}

// AwaitDialers delays a lone founder. It has no peer to survey, but may be the first
// member of a cluster that has grown, whose other members keep dialing it. See
// FounderRedial.
func (m *Monitor) AwaitDialers() {
	m.config.Logger.Info("listening for members of an existing cluster before founding one", "for", foundingDelay)
	defer m.founding.Store(false)
	if m.config.Life.Sleep(foundingDelay) {
		m.resurvey() // the background goroutine may be in its pause
	}
}

// Refused requests a survey. It is the transport's Refused: address is "" if this node
// has dialed.
func (m *Monitor) Refused(id machine.NodeID, address string) { m.called(id, address, nil) }

// Introduced requests a survey, because a node has left its description here.
func (m *Monitor) Introduced(d *survey.Description) { m.called(d.Node, d.Addresses[d.Node], d) }

// Mistaken requests a survey, because a node has dialed this one for another node ID.
// That may be the ID of the member that has replaced this node before it lost its disk.
func (m *Monitor) Mistaken(id machine.NodeID, address string, sought machine.NodeID) {
	c := &m.config
	// The roster reports the callers of a named node. Only a node without peers can be wiped.
	named := len(m.seeds.Load().Names) > 0
	if named || !c.Node.Dynamic || address == "" || id == c.Node.ID || len(c.Describe().DirectoryIDs) > 1 {
		return
	}
	now := m.rt.Now()
	caller := survey.Target{ID: id, Address: address, Predecessor: sought}
	m.callers.add(survey.Response{Target: caller, Requested: now, Received: now})
	m.due.Request()
}

func (m *Monitor) called(id machine.NodeID, address string, left *survey.Description) {
	if address != "" && id != m.config.Node.ID {
		now := m.rt.Now()
		caller := survey.Target{ID: id, Address: address, Expects: true}
		m.callers.add(survey.Response{Description: left, Target: caller, Requested: now, Received: now})
	}
	m.due.Request()
}

// Withdrawn reports whether the node is about to give way to another cluster.
func (m *Monitor) Withdrawn() bool { return m.withdrawn.Load() }

// Founding reports whether the node is a lone founder that may still give way at once.
func (m *Monitor) Founding() bool { return m.founding.Load() }

// CompareClusters implements hostapi.Host.
func (m *Monitor) CompareClusters(seeds hostapi.Seeds) error {
	m.seeds.Store(&seeds)
	if len(seeds.Rivals) > 0 {
		m.resurvey()
	}
	return m.config.Life.Err()
}

// Problems describes the peers that refuse this node, or belong to another cluster.
func (m *Monitor) Problems() []string {
	var problems []string
	peers := m.config.Connections()
	if refused := refusedHandshakes(peers); 2*len(refused) > len(peers) {
		ids := nodeset.Sorted(refused)
		problems = append(problems,
			fmt.Sprintf("the connections to nodes %v are refused: %v", ids, refused[ids[0]]))
	}
	if warning := m.warning.Load(); warning != nil {
		problems = append(problems, *warning)
	}
	return problems
}

// resurvey surveys the peers of a running host, and acts on the result.
func (m *Monitor) resurvey() {
	sched.Acquire(m.rt, m.turn)
	hadWithdrawn := m.withdrawn.Load()
	// Both surveys get the reports that callers have left, since one may exit in between.
	callers := m.callers.take(m.rt.Now())
	err := m.decide(clusterid.Running, m.survey(callers), lastStop{})
	if err == nil && m.withdrawn.Load() && !hadWithdrawn {
		err = m.decide(clusterid.Running, m.survey(callers), lastStop{})
	}
	if err != nil {
		m.config.Life.Stop(err)
	}
	<-sched.Wait(m.rt, m.turn)
}

// survey surveys the members, the callers, and the nodes that the configuration leads to.
func (m *Monitor) survey(callers []survey.Response) survey.Result {
	c := &m.config
	members := map[machine.NodeID]string{}
	neighbors, _ := c.Members.Neighbors()
	for _, id := range nodeset.Union(neighbors, c.Members.Unlisted()) {
		members[id] = c.AddressOf(id)
	}
	delete(members, c.Node.ID)
	own := c.Describe()
	targets := c.targets(members)
	if !c.Node.PeersAreHints {
		targets = c.targets(members, c.Node.Peers)
	}
	for _, caller := range callers {
		if i := indexOf(targets, caller.Target); i >= 0 {
			targets[i].Expects = caller.Target.Expects
			targets[i].Predecessor = caller.Target.Predecessor
			continue
		}
		target := caller.Target
		target.Listed = c.lists(target)
		targets = append(targets, target)
	}
	rivals := m.seeds.Load().Rivals
	targets = append(targets, rivals...)

	// A node of another cluster may be farther away than those of this one, and respond
	// last.
	refused := refusedHandshakes(c.Connections())
	awaitAll := len(callers) > 0 || len(rivals) > 0 || len(refused) > 0 || m.warning.Load() != nil
	result := c.Client.Survey(c.Life.Context(), own, targets, awaitAll)
	// A peer that responds to no survey may still have refused the transport's handshake.
	maps.Copy(result.Errors, refusedHandshakes(c.Connections()))

	facts := c.facts(clusterid.Running, own)
	for _, caller := range callers {
		i := slices.IndexFunc(result.Responses, func(r survey.Response) bool { return sameTarget(r.Target, caller.Target) })
		switch {
		case i >= 0 && !facts.IsAlly(result.Responses[i].Report()):
			caller.Description = nil // it is outdated
			m.callers.add(caller)
		case i < 0 && caller.Description != nil:
			caller.Target = targets[indexOf(targets, caller.Target)]
			caller.Target.Stale = true
			result.Responses = append(result.Responses, caller)
		}
	}
	return result
}

// decide applies the rules to a survey. It returns an error if the host must stop.
func (m *Monitor) decide(stage clusterid.Stage, result survey.Result, last lastStop) error {
	c := &m.config
	own := c.Describe()
	peers := allies(c.facts(stage, own), result)
	if len(peers) < len(result.Responses) {
		// Founders start at different times, and should rank their cluster alike.
		if founded := oldestFounding(peers, m.rt.Now()); !founded.IsZero() {
			c.History.Backdate(history.WallTime(founded))
		}
	}

	facts := m.hostFacts(stage, result)
	facts.YieldedTo = survey.Sought(last.yieldedTo)
	facts.Wiped = last.wiped
	d := clusterid.Decide(facts, c.reports(result))
	if err := c.execute(d); err != nil {
		return err // the node stays withdrawn until it has stopped
	}
	m.withdrawn.Store(d.Action == clusterid.Withdraw)

	// A survey without responses clears no node.
	if len(facts.RejectedBy) > 0 && len(result.Responses) > 0 {
		c.History.ClearExclusion()
	}
	for _, r := range peers {
		c.Fitness.CheckProgress(r.Node, r.Progress[c.Node.ID])
	}
	c.Fitness.SetIsolation(isolation(facts, own, result))
	m.warn(d.Reason)
	if d.Action == clusterid.Serve && len(d.Notify) > 0 {
		c.Client.Notify(c.Life.Context(), c.Describe(), d.Notify)
	}
	// The survey is repeated for as long as it finds something wrong.
	if d.Action == clusterid.Withdraw || d.Reason != nil || c.Fitness.Isolated() {
		m.due.Request()
	}
	return nil
}

// warn replaces the warning, and logs it if it is new.
func (m *Monitor) warn(reason error) {
	if reason == nil {
		m.warning.Store(nil)
		return
	}
	warning := reason.Error()
	if last := m.warning.Swap(&warning); last == nil || *last != warning {
		m.config.Logger.Warn(warning)
	}
}
