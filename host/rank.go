package host

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// When two clusters meet, one stops if the other outranks it and has a quorum.
// The rank is durable, and a quorum never raises it. So two clusters cannot stop
// each other, however their quorums come and go.

// outranks reports whether a witness's cluster has been recovered more often
// than this node's, or as often and is older.
func (s *standing) outranks(w witness) bool {
	own, theirs := datadir.Recoveries(s.own.Origin), datadir.Recoveries(w.Origin)
	switch {
	case own != theirs: // an operator has declared the other cluster lost
		return theirs > own
	case s.dates.Created.IsZero(): // nothing shows that this node came later
		return false
	case w.founded.IsZero():
		return s.succeeds(w) || s.extends(w)
	}
	return w.founded.Before(s.dates.Founded)
}

// tieWindow bounds the error of a witness's age, which is too low by the latency of
// its response.
const tieWindow = surveyTimeout

// ties reports whether a witness's cluster is so close in rank that neither side may
// see the other one ahead, as after a restore on several nodes at once.
func (s *standing) ties(w witness) bool {
	known := !w.founded.IsZero() && !s.dates.Claimed.IsZero()
	alike := known && datadir.Recoveries(s.own.Origin) == datadir.Recoveries(w.Origin)
	return alike && !s.outranks(w) && w.founded.Sub(s.dates.Claimed).Abs() < tieWindow
}

// breakTie adds a random time to the age of a cluster of one node that ties with a rival.
// Both sides do so until one is clearly older. They cannot both give way: ages only
// grow, and each side compares its latest age with one that the other has had. The
// nodes of a larger cluster would draw different ages, so they draw none.
//
// The caller holds admission.ranking.
func (h *Host) breakTie(s *standing, rivals []witness) {
	if len(s.members) > 1 || h.admission.yielded || !slices.ContainsFunc(rivals, s.ties) {
		return
	}
	lot := h.rt.Jitter(tieWindow)
	h.history.change(func(stored *storedHistory) {
		stored.Claimed = stored.Claimed.Add(-lot)
		stored.Founded = earlier(stored.Founded, stored.Claimed)
	})
	h.storeHistory()
}

// beginRanking gives s the latest age, which then stays as it is until end is called.
func (h *Host) beginRanking(s *standing) (end func()) {
	h.rt.Lock(&h.admission.ranking)
	s.dates = h.history.datesAt(h.rt.Now())
	return h.admission.ranking.Unlock
}

// succeeds reports whether this node has taken over a node ID of a witness's
// cluster, after the loss of a disk.
func (s *standing) succeeds(w witness) bool {
	restored := s.own.Origin != "" && s.own.Origin != w.Origin
	later := !s.dates.Created.IsZero() && !w.founded.After(s.dates.Created)
	return s.disowns(w) && later && !restored && !s.impostor(w)
}

// extends reports whether this node's cluster was founded by adding this node
// to the list of a witness's initial members.
func (s *standing) extends(w witness) bool {
	added := slices.Contains(s.own.Nodes, w.Node) && !slices.Contains(w.Nodes, s.own.Node)
	return added && s.own.Origin == "" && !s.impostor(w)
}

// lostDisk reports whether a member of this node's own cluster shows that the
// node has lost its disk. That needs no quorum: the node has forgotten its votes.
func (s *standing) lostDisk(w witness) bool {
	// Groups that need no majority have no votes. One leftover must not stop them.
	if s.config.MembersChange && len(s.which(s.ally)) > 0 {
		return false
	}
	return s.member(w.Node) && s.succeeds(w)
}

// senior reports whether this node must give way to a witness.
func (s *standing) senior(w witness) bool {
	return s.rival(w) && !s.misdirected(w) && s.yields(w)
}

// yields reports whether this node gives way to a witness of another cluster.
func (s *standing) yields(w witness) bool {
	if s.listening || !s.established() { // it has nothing to serve yet
		return !s.impostor(w) && (w.established() || s.disowns(w))
	}
	// A restored node that waits for its peers serves nothing, and the old nodes may
	// be about to be replaced.
	waits := s.own.Origin != "" && !s.own.hasQuorum()
	if s.lostDisk(w) {
		return true
	}
	return s.outranks(w) && w.hasQuorum() && !waits && !s.readmitted(w)
}

// readmitted reports whether a witness runs in this node's own cluster, although
// this node knew it with another data directory. Members that never met the first
// directory accept the second. The witness then reports the age and the quorum of
// this very cluster, which are no reason to give way.
func (s *standing) readmitted(w witness) bool {
	if s.foundedApart(w) || s.disowns(w) || !knewAnother(s.own, w.welcome) {
		return false
	}
	// This node's own directory shows nothing: another cluster records it too.
	knownToBoth := func(id machine.NodeID) bool {
		return id != s.own.Node && w.Folders[id] != "" && w.Folders[id] == s.own.Folders[id]
	}
	if slices.ContainsFunc(s.own.Nodes, knownToBoth) {
		return true
	}
	accepts := func(a witness) bool {
		return s.member(a.Node) && s.ally(a) && a.Folders[w.Node] == w.Folders[w.Node]
	}
	return len(s.which(accepts)) > 0
}

// hasQuorum reports whether the sender reaches a quorum of its cluster.
func (w *welcome) hasQuorum() bool {
	if w.Quorum != nil {
		return *w.Quorum
	}
	members := slices.AppendSeq(slices.Clone(w.Nodes), maps.Keys(w.Folders)) // the cluster may have grown
	slices.Sort(members)
	return w.reachesMajority(slices.Compact(members))
}

func (w *welcome) reaches(id machine.NodeID) bool {
	return id == w.Node || slices.Contains(w.Connected, id)
}

func (w *welcome) reachesMajority(members []machine.NodeID) bool {
	return 2*len(filter(members, w.reaches)) > len(members)
}

// quorumReporter is an Application whose group has members without a vote.
type quorumReporter interface {
	HasQuorum(_ private.Key, reaches func(machine.NodeID) bool) bool
}

// hasQuorum returns Quorum for this node's welcome.
func (h *Host) hasQuorum(own *welcome) bool {
	for _, g := range h.running() {
		if app, ok := g.app.(quorumReporter); ok {
			return app.HasQuorum(private.Key{}, own.reaches)
		}
	}
	members, current := h.neighbors()
	if h.config.Dynamic && !current { // the cluster may have grown
		members = slices.AppendSeq(members, maps.Keys(own.Folders))
	}
	members = append(members, own.Node)
	slices.Sort(members)
	return own.reachesMajority(slices.Compact(members))
}

// shareAge adopts the age of the oldest ally. Founders start at different times,
// and must not rank their cluster differently.
func (h *Host) shareAge(s *standing) {
	for _, id := range s.establishedAllies() {
		founded := wallTime(s.witnesses[id].founded)
		if founded.IsZero() || !founded.Before(s.dates.Claimed) {
			continue
		}
		h.history.change(func(stored *storedHistory) {
			stored.Founded = earlier(stored.Founded, founded)
			stored.Claimed = earlier(stored.Claimed, founded)
		})
		s.dates = h.history.datesAt(h.rt.Now())
	}
}
