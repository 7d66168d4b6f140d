package roster

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/machine"
)

// Service is the membership of a running node.
type Service interface {
	// View returns what the node knows. It does not block.
	View() View
	// Log returns the state of the node's log, or nil if that is not available.
	Log(context.Context) *Log
	// Take makes a change by consensus, and returns nil when it is complete. A
	// step may be repeated, and another node may take one concurrently.
	Take(context.Context, Step) error
	// Done is closed when the node has stopped.
	Done() <-chan struct{}
}

// View is a node's knowledge of the membership. It may be stale.
type View struct {
	// Members are sorted by node ID.
	Members []Member
	// Leader is 0 if none is known.
	Leader machine.NodeID
	// Changing means that the change to Members is not complete.
	Changing bool
	// Index is the log index of Members, in a service with one log.
	Index uint64
	// Joining means that this node may never have been admitted, and Removed that its
	// removal is committed.
	Joining, Removed bool
	// Gone are the nodes that the last complete change has removed. A service whose
	// removals can outlast a call of Take must set it.
	Gone []machine.NodeID
	// MinSize is how many active members the service needs, whatever its founding size.
	MinSize int
	// Demotes means that a retired member stays a passive one, and keeps its data.
	Demotes bool
	// Zone is this node's configured zone, in a service that has zones.
	Zone string
}

// Log is the evidence by which nodes detect an old copy of a disk.
type Log = clusterid.Log

// Member is a member of the cluster.
type Member struct {
	ID      machine.NodeID
	Address string
	Zone    string
	// Active means that the cluster depends on the node, for quorums or data.
	Active bool
	// Witness means that it votes without data, and so cannot become passive.
	Witness bool
	// Partial means that an interrupted change has left the node out of a part of
	// the service, and that only another admission adds it there.
	Partial bool
}

// Step is one change of the membership. Each part is optional.
type Step struct {
	// Admit becomes an active member at Address, once it has caught up. If it is
	// one, and not Partial, only its address changes, and its zone unless Zone is "".
	Admit   machine.NodeID
	Address string
	Zone    string
	// Retire stops being active. A service that can keep it as a passive member
	// does so, because the node may only be restarting.
	Retire machine.NodeID
	// Remove stop being members.
	Remove []machine.NodeID
	// Floor is the founding size, or View.MinSize if that is larger. See [Step.Allowed].
	Floor int
}

// Allowed reports whether the step avoids reducing the active members to fewer
// than Floor. A service checks that against the members that it changes.
func (s Step) Allowed(members []Member) bool {
	before, after := 0, 0
	if s.Admit != 0 {
		after++
	}
	for _, m := range members {
		if !m.Active {
			continue
		}
		before++
		if m.ID != s.Admit && m.ID != s.Retire && !slices.Contains(s.Remove, m.ID) {
			after++
		}
	}
	return after >= min(before, s.Floor)
}

func (s Step) equal(other Step) bool {
	return s.Admit == other.Admit && s.Retire == other.Retire && slices.Equal(s.Remove, other.Remove)
}

func (v View) member(id machine.NodeID) (Member, bool) {
	if i := slices.IndexFunc(v.Members, func(m Member) bool { return m.ID == id }); i >= 0 {
		return v.Members[i], true
	}
	return Member{}, false
}
