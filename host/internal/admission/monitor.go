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

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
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

	// turn is held for a survey and its decision.
	turn chan struct{}
	// rivals are the nodes of other clusters to which the seeds of a named node lead.
	rivals atomic.Pointer[[]clusterid.Report]
	// warning is that of the last decision, or nil.
	warning atomic.Pointer[string]
}

// New returns a Monitor that surveys nothing until Start.
func New(rt *sched.Scheduler, c Config) *Monitor {
	m := &Monitor{rt: rt, config: c, due: lifecycle.NewTrigger(), turn: make(chan struct{}, 1)}
	m.rivals.Store(new([]clusterid.Report))
	return m
}

// Admit acts on the first survey of a host with a cluster, before it listens.
func (m *Monitor) Admit(first FirstSurvey) error {
	c := &m.config
	if past := c.History.Read(); past.Address == "" && len(past.Former) == 0 {
		// A node that joins has inherited the directory IDs of former peers too.
		peers := allies(c.facts(clusterid.Opening, c.Describe()), first.result)
		c.History.SetFormer(formerPeers(peers))
	}
	defer c.History.Flush()

	if err := m.decide(clusterid.Opening, first.result, first.displaced); err != nil {
		return err
	}
	c.History.SetAddress(c.Node.Address())
	return nil
}

// Start starts the goroutine that repeats the survey.
func (m *Monitor) Start() {
	m.config.Life.OnRequest(m.due, survey.Timeout, m.resurvey)
}

// Refused requests a survey. It is the transport's Refused: address is "" if this node
// has dialed.
func (m *Monitor) Refused(id machine.NodeID, address string) {
	if address != "" && id != m.config.Node.ID {
		m.callers.add(call{from: survey.Target{ID: id, Address: address}, at: m.rt.Now()})
	}
	m.due.Request()
}

// CompareClusters implements hostapi.Host.
func (m *Monitor) CompareClusters(rivals []clusterid.Report) error {
	m.rivals.Store(&rivals)
	if len(rivals) > 0 {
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
	if err := m.decide(clusterid.Running, m.survey(), false); err != nil {
		m.config.Life.Stop(err)
	}
	<-sched.Wait(m.rt, m.turn)
}

// survey surveys the members, the callers, and the nodes that the configuration leads to.
func (m *Monitor) survey() survey.Result {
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
	callers := m.callers.take(m.rt.Now())
	for _, caller := range callers {
		if indexOf(targets, caller.from) < 0 {
			target := caller.from
			target.Listed = c.lists(target)
			targets = append(targets, target)
		}
	}
	rivals := *m.rivals.Load()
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
		isForeign := func(r survey.Response) bool { return sameTarget(r.Target, caller.from) && !facts.IsAlly(r.Report()) }
		if slices.ContainsFunc(result.Responses, isForeign) {
			m.callers.add(caller)
		}
	}
	return result
}

// decide applies the rules to a survey. It returns an error if the host must stop.
func (m *Monitor) decide(stage clusterid.Stage, result survey.Result, displaced bool) error {
	c := &m.config
	own := c.Describe()
	peers := allies(c.facts(stage, own), result)
	facts := m.hostFacts(stage, result)
	facts.Displaced = displaced
	d := clusterid.Decide(facts, c.reports(result))
	if err := c.execute(d); err != nil {
		return err
	}

	// A survey without responses clears no node.
	if len(facts.RejectedBy) > 0 && len(result.Responses) > 0 {
		c.History.ClearExclusion()
	}
	for _, r := range peers {
		c.Fitness.CheckProgress(r.Node, r.Progress[c.Node.ID])
	}
	c.Fitness.SetIsolation(isolation(facts, own, result))
	m.warn(d.Reason)
	// The survey is repeated for as long as it finds something wrong.
	if d.Reason != nil || c.Fitness.Isolated() {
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
