// Package admission keeps a node from serving unless it belongs to its peers' cluster.
//
// The node surveys its peers before it listens, so nodes that start together never wait
// for each other. It surveys them again whenever a handshake is refused. Package rank
// has the rules, and this package acts on them.
package admission

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/rank"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/datadir"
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
	DirectoryID string
	Life        *lifecycle.Lifecycle
	Logger      *slog.Logger
	Members     Members
	Fitness     Fitness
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
	rt       *sched.Scheduler
	config   Config
	due      lifecycle.Trigger
	suspects suspects

	// ranking is held while the node compares its age with that of another cluster, and
	// acts on the result. It guards yielded, which says that the node has given way.
	ranking sync.Mutex
	yielded bool

	// created means that this process has created the data directory. founding is then
	// set during AwaitDialers.
	created  bool
	founding atomic.Bool
}

// New returns a Monitor that surveys nothing until Start.
func New(rt *sched.Scheduler, c Config) *Monitor {
	return &Monitor{rt: rt, config: c, due: lifecycle.NewTrigger()}
}

// Admit acts on the first survey, before the host listens. hasRecords means that some
// group has records in the log.
func (m *Monitor) Admit(first FirstSurvey, hasRecords bool) error {
	history := m.config.History
	// A directory with records but no dates is of an older release. Its age stays unknown.
	if history.Read().Created.IsZero() && !hasRecords {
		view := m.view(first.result)
		now := m.rt.Now()
		history.Begin(now, view.NewDates(now), view.FormerPeers())
		m.created = true
	}
	defer history.Flush()

	view := m.view(first.result)
	if err := m.enforce(view); err != nil {
		return err
	}
	if err := view.StillYields(first.yieldedTo); err != nil {
		return err
	}
	return datadir.ForgetRivals(m.config.Dir)
}

// Start starts the goroutine that repeats the survey.
func (m *Monitor) Start() {
	m.config.Life.OnRequest(m.due, survey.Timeout, m.resurvey)
	m.followUp()
}

// AwaitDialers delays a lone founder. It has no peer to survey, but may be the first
// member of a cluster that has grown, whose other members keep dialing it. See
// FounderRedial.
func (m *Monitor) AwaitDialers() {
	m.config.Logger.Info("listening for members of an existing cluster before founding one", "for", foundingDelay)
	m.founding.Store(m.created)
	defer m.founding.Store(false)
	if m.config.Life.Sleep(foundingDelay) {
		m.resurvey() // the background goroutine may be in its pause
	}
}

// Refused requests a survey. It is the transport's Refused: address is "" if this node
// has dialed.
func (m *Monitor) Refused(id machine.NodeID, address string) {
	if address != "" && id != m.config.Node.ID {
		m.suspects.addDialer(id, address, m.rt.Now())
	}
	m.due.Request()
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
	if _, warning := m.suspects.conflicts(); warning != "" {
		problems = append(problems, warning)
	}
	return problems
}

// resurvey surveys the peers of a running host, and acts on the result.
func (m *Monitor) resurvey() {
	view := m.view(m.survey())
	if err := m.enforce(view); err != nil {
		m.config.Life.Stop(err)
	}
	m.followUp()
}

// followUp repeats the survey for as long as it finds something wrong.
func (m *Monitor) followUp() {
	_, warning := m.suspects.conflicts()
	if warning != "" || m.config.Fitness.Isolated() {
		m.due.Request()
	}
}

// survey surveys the members and the suspects.
func (m *Monitor) survey() survey.Result {
	c := &m.config
	conflicting, _ := m.suspects.conflicts()
	peers := map[machine.NodeID]string{}
	maps.Copy(peers, conflicting)
	neighbors, _ := c.Members.Neighbors()
	for _, id := range nodeset.Union(neighbors, c.Members.Unlisted()) {
		peers[id] = c.AddressOf(id)
	}

	dialers := map[machine.NodeID]string{}
	for id, d := range m.suspects.recentDialers(m.rt.Now()) {
		// Most clusters use the same node IDs. A node of another cluster must not respond
		// in place of this cluster's node.
		if known := c.AddressOf(id); known != "" && known != d.address {
			peers[id] = known
		} else {
			dialers[id] = d.address
		}
	}

	// A node of another cluster may be farther away than those of this one, and respond
	// last.
	awaitAll := len(conflicting) > 0 || len(dialers) > 0 || len(refusedHandshakes(c.Connections())) > 0
	request := survey.Request{DirectoryID: c.DirectoryID, Peers: peers, Dialers: dialers, AwaitAll: awaitAll}
	result := c.Client.Survey(c.Life.Context(), request)
	// A peer that responds to no survey may still have refused the transport's handshake.
	maps.Copy(result.Errors, refusedHandshakes(c.Connections()))
	return result
}

// refusedHandshakes returns the errors of the peers that run, but cannot connect.
func refusedHandshakes(peers map[machine.NodeID]transport.PeerStats) map[machine.NodeID]error {
	refused := map[machine.NodeID]error{}
	for id, p := range peers {
		if p.Connected || errors.Is(p.LastError, transport.Busy) {
			continue
		}
		if errors.As(p.LastError, new(*transport.RefusedError)) {
			refused[id] = p.LastError
		}
	}
	return refused
}

// view combines a survey with what this node knows.
func (m *Monitor) view(result survey.Result) *rank.View {
	c := &m.config
	own := c.Describe()
	members, current := c.Members.Neighbors()
	if !current {
		// The cluster may have grown, so each surveyed node that this one knows counts.
		members = append(members, nodeset.Filter(result.Targets, own.Knows)...)
	}
	view := &rank.View{
		Config:          c.Node,
		Own:             own,
		Dates:           c.History.DatesAt(m.rt.Now()),
		Survey:          result,
		Founding:        m.founding.Load(),
		Members:         nodeset.Union(members, []machine.NodeID{c.Node.ID}),
		MembersPresumed: c.Node.Dynamic && !current,
	}
	if past := c.History.Read(); past.Excluded {
		view.ExcludedBy = past.ExcludedBy
	}
	return view
}
