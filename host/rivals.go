package host

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/hostapi"
	"github.com/tenet-go/tenet/machine"
)

// This file has the rules by which a node decides from its peers' responses
// whether it belongs to their cluster. They do no I/O: see survey.go.

// ErrTwoClusters means that the node refuses to run, because other nodes have
// a cluster with the same name that is older, or was recovered from a loss.
var ErrTwoClusters = errors.New("two clusters have the same name")

// ErrRejected means that the node refuses to run, because its peers reject its
// settings, or its data directory as empty, foreign, a clone or an old copy.
var ErrRejected = errors.New("rejected by its peers")

// witness is a peer's response to a survey.
type witness struct {
	*welcome
	address string
	// dialed means that the peer has tried to connect to this node.
	dialed bool
	// founded is welcome.Age as a time of this node's clock, or zero.
	founded time.Time
}

// established reports whether the sender's cluster may have committed data:
// it was restored, or the sender knows a majority of the initial members.
func (w *welcome) established() bool {
	met := filter(w.Nodes, func(id machine.NodeID) bool { return w.Folders[id] != "" })
	return w.Origin != "" || 2*len(met) > len(w.Nodes)
}

// standing is what a node knows about itself and its peers.
type standing struct {
	config *Config
	own    *welcome
	dates  dates
	// empty means that the data directory has no identity yet.
	empty bool
	// listening means that the node is a lone founder that has not run a group yet.
	listening bool
	// members are the nodes of this node's cluster, including itself.
	members []machine.NodeID
	// presumed means that no group has listed the members yet, so some may have
	// left long ago.
	presumed bool
	// excludedBy has the witnesses that stopped the node, until a survey clears it.
	excludedBy map[machine.NodeID]string
	survey
}

func filter(ids []machine.NodeID, keep func(machine.NodeID) bool) []machine.NodeID {
	return slices.DeleteFunc(slices.Clone(ids), func(id machine.NodeID) bool { return !keep(id) })
}

// which returns the sorted IDs of the witnesses that match.
func (s *standing) which(match func(witness) bool) []machine.NodeID {
	return filter(slices.Sorted(maps.Keys(s.witnesses)), func(id machine.NodeID) bool { return match(s.witnesses[id]) })
}

func (s *standing) member(id machine.NodeID) bool { return slices.Contains(s.members, id) }

func (s *standing) majority(ids []machine.NodeID) bool {
	return 2*len(filter(ids, s.member)) > len(s.members)
}

// knewAnother reports whether a has recorded another data directory for b's
// node ID than the one that b has.
func knewAnother(a, b *welcome) bool {
	return a.Folders[b.Node] != "" && a.Folders[b.Node] != b.Folders[b.Node]
}

// disowns reports whether a witness rejects this node's data directory.
func (s *standing) disowns(w witness) bool { return knewAnother(w.welcome, s.own) }

// foundedApart reports whether a witness has another origin or other initial
// members. Only Dynamic hosts need equal lists of members.
func (s *standing) foundedApart(w witness) bool {
	switch {
	case w.Origin != s.own.Origin:
		return true
	case s.config.Dynamic:
		return !slices.Equal(w.Nodes, s.own.Nodes)
	}
	return !s.config.MembersChange && !slices.Contains(w.Nodes, s.own.Node)
}

// ally reports whether a witness belongs to this node's cluster.
func (s *standing) ally(w witness) bool {
	return !s.foundedApart(w) && !s.disowns(w) && !knewAnother(s.own, w.welcome)
}

// rival reports whether a witness of another cluster competes with this node.
// One that merely runs at a stale address of Config.Peers does not.
func (s *standing) rival(w witness) bool {
	return !s.ally(w) && (s.empty || s.member(w.Node) || s.expects(w))
}

// expects reports whether a witness looks for a node with this ID at this address.
func (s *standing) expects(w witness) bool {
	self := s.own.Node
	return w.dialed || w.Addresses[self] != "" && w.Addresses[self] == s.config.Peers[self]
}

// rejects reports whether a witness counts toward a majority against this node. A
// majority that was restored supersedes the node, but an empty one does not.
func (s *standing) rejects(w witness) bool {
	if s.presumed && !s.expects(w) { // it may only have the address of a former member
		return false
	}
	return s.disowns(w) || w.Origin != "" && w.Origin != s.own.Origin
}

// rejecting returns the witnesses that reject this node. If there is one, those
// that stopped the node count even while they are down: otherwise a node in a
// restart loop would serve during the restart of a peer.
func (s *standing) rejecting() []machine.NodeID {
	ids := s.which(s.rejects)
	if len(ids) == 0 {
		return nil
	}
	silent := func(id machine.NodeID) bool { return s.witnesses[id].welcome == nil }
	return append(ids, filter(slices.Sorted(maps.Keys(s.excludedBy)), silent)...)
}

// impostor reports whether this node or an ally knew a witness with another data
// directory, or as a member before it was recovered.
func (s *standing) impostor(w witness) bool {
	exposes := func(a *welcome) bool {
		return knewAnother(a, w.welcome) || a.Folders[w.Node] != "" && a.Origin != w.Origin
	}
	return exposes(s.own) || len(s.which(func(a witness) bool { return s.ally(a) && exposes(a.welcome) })) > 0
}

func (s *standing) establishedAllies() []machine.NodeID {
	return s.which(func(w witness) bool { return s.ally(w) && w.established() })
}

// established reports whether this node's cluster may have data.
func (s *standing) established() bool {
	return !s.empty && (s.own.established() || s.config.MembersChange) || len(s.establishedAllies()) > 0
}

// newDates returns the dates of a new data directory. A node that arrives late
// inherits the age of its cluster.
func (s *standing) newDates(now time.Time) dates {
	founded := now
	for _, id := range s.establishedAllies() {
		founded = earlier(founded, s.witnesses[id].founded)
	}
	return datesOf(now, founded)
}

// formerPeers returns the longest list of former peers that an ally has.
func (s *standing) formerPeers() (former []machine.NodeID) {
	for _, id := range s.which(s.ally) {
		if w := s.witnesses[id]; len(w.Former) > len(former) {
			former = w.Former
		}
	}
	return former
}

// misdirected reports whether a witness merely has a wrong address: the node that
// it knows under this node's ID runs elsewhere, so this one has not replaced it.
func (s *standing) misdirected(w witness) bool {
	return !s.member(w.Node) && s.disowns(w) && w.Folders[s.own.Node] == s.double
}

// exclusion returns why the node must not run, and the witnesses of that.
func (s *standing) exclusion() ([]machine.NodeID, error) {
	seniors, rejecting := s.which(s.senior), s.rejecting()
	// A node that knew its seniors with other disks has the disk of a third party.
	foreign := len(seniors) == 0 || s.impostor(s.witnesses[seniors[0]])
	if foreign && s.majority(rejecting) {
		return rejecting, s.rejection(rejecting)
	}
	if len(seniors) == 0 {
		return nil, nil
	}
	if by := s.which(s.disowns); s.empty && len(by) > 0 {
		return by, fmt.Errorf("host: node %d is %w %v: %w; an empty data directory needs a new one. "+
			`See "A lost disk" in docs/operate/failures.md`, s.own.Node, ErrRejected, by, hostapi.ErrUsedID)
	}
	return seniors, s.twoClusters(seniors, s.witnesses[seniors[0]])
}

// twoClusters returns the error of a node that gives way to w and other seniors.
func (s *standing) twoClusters(seniors []machine.NodeID, w witness) error {
	rank := "older"
	if datadir.Recoveries(w.Origin) > datadir.Recoveries(s.own.Origin) {
		rank = "recovered"
	}
	remedy := s.remedy(w.address)
	if w.Folders[s.own.Node] == "" && slices.Contains(s.own.Nodes, w.Node) && s.config.Dynamic && !s.empty {
		remedy += ". " + s.joinCommand("move its data directory away, ", w.address)
	}
	return fmt.Errorf("host: %w, and nodes %v have the %s one: %s. %s", ErrTwoClusters, seniors, rank, s.difference(w), remedy)
}

// remedy returns what to do with a node that gives way to the one at an address.
func (s *standing) remedy(address string) string {
	if s.empty {
		return s.joinCommand("", address)
	}
	return "Both clusters may have accepted writes, and nothing was erased. " + seeTwoClusters
}

func (s *standing) joinCommand(first, address string) string {
	self := s.own.Node
	return fmt.Sprintf(`To add this node to their cluster, %sstart it with Join (flag -join), and run "tenet node add %d=%s %s"`,
		first, self, cmp.Or(s.config.Peers[self], s.config.Listen), address)
}

const seeTwoClusters = `See "Two clusters with one name" in docs/operate/failures.md`

func (s *standing) rejection(by []machine.NodeID) error {
	return fmt.Errorf(`host: node %d is %w %v: %s. Start it on its own data directory, or see "A lost disk" in docs/operate/failures.md`,
		s.own.Node, ErrRejected, by, s.difference(s.witnesses[by[0]]))
}

// difference describes why a witness is no ally.
func (s *standing) difference(w witness) string {
	const replaced = otherDirectory + ", according to node %d"
	switch own := s.own; {
	case w.Origin != own.Origin:
		return fmt.Sprintf("the origin (a backup or a recovery) is %s at node %d, but %s at node %d", cmp.Or(own.Origin, "none"), own.Node, cmp.Or(w.Origin, "none"), w.Node)
	case s.disowns(w):
		return fmt.Sprintf(replaced, own.Node, w.Node)
	case s.foundedApart(w):
		return fmt.Sprintf("node %d has the initial members %v, but node %d has %v", own.Node, own.Nodes, w.Node, w.Nodes)
	default:
		return fmt.Sprintf(replaced, w.Node, own.Node)
	}
}

// warning describes the rivals of a node that keeps running, or is "".
func (s *standing) warning() string {
	rivals := s.which(s.rival)
	if len(rivals) == 0 {
		return ""
	}
	return fmt.Sprintf("nodes %v belong to another cluster with this name: %s. %s", rivals, s.difference(s.witnesses[rivals[0]]), seeTwoClusters)
}

// isolation returns an error if a majority of the members refuses to connect.
func (s *standing) isolation() error {
	refusing := filter(s.members, func(id machine.NodeID) bool { return s.refusal(id) != nil })
	if !s.majority(refusing) {
		return nil
	}
	return fmt.Errorf("host: node %d is %w %v: %w", s.own.Node, ErrRejected, refusing, s.refusal(refusing[0]))
}

// refusal returns why a member refuses this node, if this node may be at fault.
// Once it has met a peer, its settings were right, so those of newcomers do not
// count.
func (s *standing) refusal(id machine.NodeID) error {
	w, responded := s.witnesses[id]
	unproven := len(s.own.Folders) == 1
	switch err := s.refusals[id]; {
	case !responded && (refusesDirectory(err, s.own.Node) || unproven && s.config.refusesSettings(err)):
		return err
	case !responded, !s.ally(w), !unproven && s.own.Folders[id] == "":
		return nil
	case w.Settings != s.own.Settings && (s.config.Dynamic || w.Settings != "" && s.own.Settings != ""):
		return fmt.Errorf("%w: node %d has %q, node %d has %q", ErrSettings, s.own.Node, s.own.Settings, id, w.Settings)
	}
	return s.own.Shared.compare(fmt.Sprint("at node ", s.own.Node), w.Shared, fmt.Sprint("at node ", id))
}
