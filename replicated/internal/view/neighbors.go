package view

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// fewLearners is the number of learners up to which all members are neighbors.
const fewLearners = 4

// Neighborhood decides which members a node is in regular contact with.
//
// In a group with many learners, only the leader's traffic grows with their number:
// a learner keeps a connection to, and compares its results with, no other member.
// It still reaches the others on demand. For example, it contacts the voters
// when it finds a difference in its results, or has no leader. Connections that
// it no longer uses close after 30 s.
type Neighborhood struct {
	// Sparse means that not all members are neighbors.
	Sparse bool
	Self   replog.Member
	Leader machine.NodeID
}

// Neighborhood returns that of this node.
func (v *View) Neighborhood() Neighborhood {
	learners := 0
	for _, m := range v.Members {
		if m.Kind == replog.Learner {
			learners++
		}
	}
	self, _ := replog.Find(v.Members, v.Self)
	return Neighborhood{Sparse: learners > fewLearners, Self: self, Leader: v.Leader}
}

// Has reports whether a member is a neighbor.
func (h Neighborhood) Has(id machine.NodeID, learner bool) bool {
	leads := h.Leader != 0 && h.Leader == h.Self.ID
	switch {
	case !h.Sparse || leads || id == h.Leader:
		return true
	case learner:
		return false
	case h.Self.Kind == replog.Learner:
		// Without a leader it turns to the voters, which may not know its address.
		return h.Leader == 0
	}
	return true
}
