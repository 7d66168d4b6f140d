package upgrade

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/machine"
)

// The pause between two attempts to agree doubles from minPause to maxPause.
const (
	minPause = 250 * time.Millisecond
	maxPause = 30 * time.Second
	// newsPoll is how often a pause looks for news, so that a flapping peer causes few surveys.
	newsPoll = time.Second
)

// IDConfig connects an IDAgreement to its host.
type IDConfig struct {
	Life     *lifecycle.Lifecycle
	Client   survey.Client
	Describe func() *survey.Description
	Logger   *slog.Logger
	// Store is lobby.Lobby.SetClusterID.
	Store func(clusterID string) error
}

// IDAgreement gets an ID for a cluster that began with data: one of an earlier release, or one
// that was restored, recovered or detached. It needs no log, so it serves all services.
//
// A node takes the ID of any member that has one. Otherwise it proposes the hash of the
// members' directory IDs, and stores that if all members then show the same proposal. It
// keeps its proposal throughout that survey. So of two nodes with different proposals, the
// one that has made its own later cannot have shown it to the other, and at most one stores.
type IDAgreement struct {
	config   IDConfig
	proposal atomic.Pointer[string]
	// hasNews means that a peer has connected, which may be the last one that was missing.
	hasNews atomic.Bool
}

// NewIDAgreement returns an IDAgreement that does nothing until Run.
func NewIDAgreement(c IDConfig) *IDAgreement {
	a := &IDAgreement{config: c}
	a.proposal.Store(new(""))
	return a
}

// Proposal returns the ID that the node proposes, or "".
func (a *IDAgreement) Proposal() string { return *a.proposal.Load() }

// Run returns when the node has an ID, or the host stops.
func (a *IDAgreement) Run() {
	c := &a.config
	for pause := minPause; ; pause = min(2*pause, maxPause) {
		if id := a.attempt(c.Life.Context()); id != "" {
			err := c.Store(id)
			if err == nil {
				c.Logger.Info("the members have agreed on an ID for their cluster", "cluster ID", id)
				return
			}
			c.Logger.Warn("the node cannot store the ID of its cluster", "error", err)
		}
		if !a.sleep(pause) {
			return
		}
		if a.hasNews.Swap(false) {
			pause = minPause / 2 // the loop doubles it
		}
	}
}

// PeerChanged shortens the pause before the next attempt.
func (a *IDAgreement) PeerChanged() { a.hasNews.Store(true) }

// sleep ends early if there is news. It reports false if the host stops first.
func (a *IDAgreement) sleep(pause time.Duration) bool {
	for {
		step := min(pause, newsPoll)
		if !a.config.Life.Sleep(step) {
			return false
		}
		pause -= step
		if pause == 0 || a.hasNews.Load() {
			return true
		}
	}
}

// attempt returns the ID of the cluster, or "".
func (a *IDAgreement) attempt(ctx context.Context) string {
	// A new proposal counts only for a survey that begins after it.
	for range 2 {
		own := a.config.Describe()
		c := takeCensus(ctx, a.config.Client, own)
		// Even a member that no node has met counts. It may have been restored, and run alone.
		id, proposal := agree(own, c.upgraded, len(c.old)+len(c.silent) == 0)
		if id != "" || proposal == own.Proposal {
			return id
		}
		a.proposal.Store(&proposal)
	}
	return ""
}

// agree returns the ID that a node may store or "", and its next proposal. complete means that
// all other members have responded, and run this release.
func agree(own *survey.Description, members []survey.Response, complete bool) (id, proposal string) {
	directories := map[machine.NodeID]string{own.Node: own.DirectoryID()}
	for _, member := range members {
		// A node that this one has never met may be a stranger at a member's address.
		if member.ClusterID != "" && (own.Recognizes(member.Description) || member.Recognizes(own)) {
			return member.ClusterID, own.Proposal
		}
		directories[member.Node] = member.DirectoryID()
	}
	if !complete {
		return "", own.Proposal
	}

	proposal = clusterid.ForData(own.Origin, directories)
	disagrees := func(member survey.Response) bool { return member.Proposal != proposal }
	if own.Proposal != proposal || slices.ContainsFunc(members, disagrees) {
		return "", proposal
	}
	return proposal, proposal
}
