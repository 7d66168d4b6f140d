package clusterid

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// Cluster identifies a cluster, as far as one node knows it. It is zero for a node
// without data. Named nodes store and send it as JSON.
type Cluster struct {
	// ID is the cluster ID. It is "" until the members of a cluster that began with data
	// have agreed on one, and the other fields decide meanwhile.
	ID string `json:"id,omitempty"`
	// Origin is the backup or recovery from which the cluster has started, or "".
	Origin string `json:"origin,omitempty"`
	// Nodes are the initial members, in ascending order.
	Nodes []machine.NodeID `json:"nodes"`
	// Directories has the IDs of the data directories with which the node knows itself
	// and others. Unrelated clusters often agree in everything else.
	Directories map[machine.NodeID]string `json:"directories,omitempty"`
	// Directory is the entry of a sole initial member. Named nodes store and send
	// only that for such a cluster.
	Directory string `json:"directory,omitempty"`
}

// Exists reports whether c is not zero.
func (c Cluster) Exists() bool { return len(c.Nodes) > 0 }

// Equal reports whether nothing shows c and other to be different clusters.
func (c Cluster) Equal(other Cluster) bool {
	bothHaveIDs := c.ID != "" && other.ID != ""
	if bothHaveIDs && (c.ID == other.ID || IsFromInit(c.ID) || IsFromInit(other.ID)) {
		return c.ID == other.ID
	}
	// Two IDs for data may be of one cluster: an old copy of a former only member agrees
	// with itself. The rules for old copies must still apply to it.
	if c.Origin != other.Origin || !slices.Equal(c.Nodes, other.Nodes) {
		return false
	}
	// One different directory may be a lost disk, if they agree on another.
	differ := false
	for _, id := range c.Nodes {
		if !c.knows(id) || !other.knows(id) {
			continue
		}
		if c.directory(id) == other.directory(id) {
			return true
		}
		differ = true
	}
	return !differ && !bothHaveIDs
}

// Rivals reports whether both clusters exist, and differ.
func (c Cluster) Rivals(other Cluster) bool { return c.Exists() && other.Exists() && !c.Equal(other) }

// Twin reports whether both clusters are separate restores of one backup.
func (c Cluster) Twin(other Cluster) bool {
	return c.Origin != "" && c.Origin == other.Origin && c.Rivals(other)
}

func (c Cluster) directory(id machine.NodeID) string {
	if c.Directory != "" && slices.Contains(c.Nodes, id) {
		return c.Directory
	}
	return c.Directories[id]
}

func (c Cluster) knows(id machine.NodeID) bool { return c.directory(id) != "" }

// Established reports whether the cluster may have committed data: it was restored, or
// a majority of its initial members has met.
func (c Cluster) Established() bool {
	return c.Origin != "" || isMajority(c.Nodes, c.knows)
}

// Report is what a node says about itself, and how it was reached. Named nodes send the
// fields with JSON names to each other.
type Report struct {
	ID      machine.NodeID `json:"id"`
	Address string         `json:"address"`
	Cluster Cluster        `json:"cluster,omitzero"`
	// Quorum means that the node reaches a quorum of its cluster.
	Quorum bool `json:"serving,omitempty"`

	// The following are those of a named node.
	Name     string   `json:"name"`
	Founders []string `json:"founders"`
	// Seeds are the configured ones, sorted.
	Seeds []string `json:"seeds,omitempty"`
	// Ticket is the random text that an empty founder contributes to a cluster ID.
	Ticket string `json:"ticket,omitempty"`
	// Met is the cluster whose data the node has met before it first served. Such a
	// node never starts another.
	Met Cluster `json:"met,omitzero"`
	// Untried means that the node has never served under its name: it waits for its
	// admission, or was restored and has not started.
	Untried bool `json:"untried,omitempty"`
	// Entering means that the node's host has not accepted its data directory yet.
	Entering bool `json:"entering,omitempty"`
	// Lost is Log.Lost, if the node leads a quorum without those members.
	Lost map[machine.NodeID]uint64 `json:"lost,omitempty"`
	// Committed is the last membership that the node knows to be committed.
	Committed Membership `json:"committed,omitzero"`

	// The following are those of a host.
	Voters []machine.NodeID `json:"-"`
	// Empty means that the host waits for a cluster. Cluster then has the members with
	// which it would create one, and its own directory.
	Empty bool `json:"-"`
	// OtherSettings says how the sender's settings differ from those of an empty host.
	OtherSettings error `json:"-"`

	// Sought means that this node had the sender's address, and Listed that it is among
	// its Peers or seeds. Otherwise the sender has merely called.
	Sought, Listed bool `json:"-"`
	// Expects means that the sender looks for this node's ID at this node's address.
	Expects bool `json:"-"`
	// VoterHere means that the sender has this node's address for one of its voters.
	VoterHere bool `json:"-"`
}

// Membership is a committed membership of a log.
type Membership struct {
	Index  uint64           `json:"index"`
	Voters []machine.NodeID `json:"voters"`
}

// IsRelated reports whether a named node may be meant to join the cluster of another.
func (r Report) IsRelated(member Report) bool {
	return r.sharesSeed(member) || slices.Contains(member.Cluster.Nodes, r.ID)
}

func (r Report) isFounder() bool { return slices.Contains(r.Founders, r.Name) }

// sharesSeed reports whether two named nodes may have been configured for one cluster.
func (r Report) sharesSeed(other Report) bool {
	return slices.ContainsFunc(r.Seeds, func(seed string) bool { return slices.Contains(other.Seeds, seed) })
}

func (r Report) directory() string { return r.Cluster.directory(r.ID) }

// knewOtherDirectory reports whether the sender has recorded another data directory for
// a node than the one that the node has.
func (r Report) knewOtherDirectory(of Report) bool {
	return r.Cluster.knows(of.ID) && r.Cluster.directory(of.ID) != of.directory()
}

// restoredAlone reports whether the node is the sole initial member of a cluster that
// was restored or recovered.
func (r Report) restoredAlone() bool {
	return r.Cluster.Origin != "" && slices.Equal(r.Cluster.Nodes, []machine.NodeID{r.ID})
}

// reports are sorted by node ID.
type reports []Report

func (all reports) where(match func(Report) bool) reports {
	return slices.DeleteFunc(slices.Clone(all), func(r Report) bool { return !match(r) })
}

// prefer returns the reports that match, or all if none does.
func (all reports) prefer(match func(Report) bool) reports {
	if all.any(match) {
		return all.where(match)
	}
	return all
}

func (all reports) any(match func(Report) bool) bool { return slices.ContainsFunc(all, match) }

func (all reports) has(id machine.NodeID) bool {
	return all.any(func(r Report) bool { return r.ID == id })
}

func (all reports) of(c Cluster) reports {
	return all.where(func(r Report) bool { return r.Cluster.Equal(c) })
}

func (all reports) ids() (ids []machine.NodeID) {
	for _, r := range all {
		ids = append(ids, r.ID)
	}
	return slices.Compact(ids)
}

func hasQuorum(r Report) bool { return r.Quorum }

func isMajority(all []machine.NodeID, counts func(machine.NodeID) bool) bool {
	count := 0
	for _, id := range all {
		if counts(id) {
			count++
		}
	}
	return 2*count > len(all)
}
