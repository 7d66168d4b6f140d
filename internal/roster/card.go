package roster

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
)

// card is what a node tells others about itself. It is sent as JSON.
type card struct {
	Name     string         `json:"name"`
	ID       machine.NodeID `json:"id"`
	Address  string         `json:"address"`
	Zone     string         `json:"zone,omitempty"`
	Founders []string       `json:"founders"`
	// Proposal has the node IDs with which an empty founder offers to found a
	// cluster, in ascending order.
	Proposal []machine.NodeID `json:"proposal,omitempty"`
	// Cluster is the cluster to which the node's data directory belongs.
	Cluster cluster `json:"cluster,omitzero"`
	// Met is the cluster whose data a node without data has met.
	Met cluster `json:"met,omitzero"`
	// Untried is record.Untried.
	Untried bool `json:"untried,omitempty"`
	// Joining means that the node may need an admission, Serving that it knows
	// a leader, and Leaving that it is shutting down.
	Joining bool `json:"joining,omitempty"`
	Serving bool `json:"serving,omitempty"`
	Leaving bool `json:"leaving,omitempty"`
	// Released are the leaving nodes that are not active, and that this node is no
	// longer trying to admit.
	Released []machine.NodeID `json:"released,omitempty"`
	// Lost is Log.Lost, if the node leads a quorum without those members.
	Lost map[machine.NodeID]uint64 `json:"lost,omitempty"`
	// Committed is the last membership that the node knows to be committed.
	Committed membership `json:"committed,omitzero"`
	// Neighbors are the addresses of the nodes that have just responded to it,
	// except for those of other clusters.
	Neighbors []string `json:"neighbors,omitempty"`
	registry
}

func (c *card) check() error {
	if !validName.MatchString(c.Name) || c.ID == 0 || !dialable(c.Address) {
		return errors.New("it lacks a valid name, node ID or address")
	}
	return nil
}

func (c *card) founder() bool { return slices.Contains(c.Founders, c.Name) }

// restored reports whether the node is the sole initial member of a cluster that
// was restored or recovered.
func (c *card) restored() bool {
	return c.Cluster.Origin != "" && slices.Equal(c.Cluster.Nodes, []machine.NodeID{c.ID})
}

// cluster identifies a cluster, by the fields of host.Identity.
type cluster struct {
	Origin string           `json:"origin,omitempty"`
	Nodes  []machine.NodeID `json:"nodes"`
	// Directory is the ID of the data directory of a sole initial member, or "" if
	// that is unknown. Several nodes may have restored one backup as node 1.
	Directory string `json:"directory,omitempty"`
}

// clusterOf returns the cluster of a node that knows these directory IDs.
func clusterOf(id host.Identity, directories map[machine.NodeID]string) cluster {
	c := cluster{Origin: id.Origin, Nodes: id.Nodes}
	if len(id.Nodes) == 1 {
		c.Directory = directories[id.Nodes[0]]
	}
	return c
}

func (c cluster) exists() bool { return len(c.Nodes) > 0 }

func (c cluster) equal(other cluster) bool {
	apart := c.Directory != "" && other.Directory != "" && c.Directory != other.Directory
	return c.Origin == other.Origin && slices.Equal(c.Nodes, other.Nodes) && !apart
}

// rivals reports whether both clusters exist, and differ.
func (c cluster) rivals(other cluster) bool { return c.exists() && other.exists() && !c.equal(other) }

// twin reports whether both clusters are separate restores of one backup.
func (c cluster) twin(other cluster) bool {
	return c.Origin != "" && c.Origin == other.Origin && c.rivals(other)
}

// superseded reports whether no node of c knows a leader, while a restored or
// recovered cluster has one.
func (c cluster) superseded(cards []card) bool {
	serving := where(cards, func(other card) bool { return other.Serving })
	own := func(other card) bool { return other.Cluster.equal(c) }
	restored := func(other card) bool { return other.Cluster.Origin != "" }
	return !slices.ContainsFunc(serving, own) && slices.ContainsFunc(serving, restored)
}

// survey is the result of one round of requests. No decision uses an older
// round: the safety of enroll depends on that.
type survey struct {
	// cards are those of the other nodes, sorted by node ID.
	cards []card
	// mute are the addresses of nodes that have accepted a connection, but sent
	// no card. They have no name, or are starting.
	mute []string
	// failures describe the requests that have failed.
	failures []string
	// blind means that no lookup of a seed has had an answer, and no node has responded.
	blind bool
	// leaving means that the requests have announced that this node is leaving.
	leaving bool
}

// where returns the cards that match.
func where(cards []card, match func(card) bool) []card {
	return slices.DeleteFunc(slices.Clone(cards), func(c card) bool { return !match(c) })
}

// sameNode reports whether two cards are of one node, reached at two addresses.
func sameNode(a, b card) bool { return a.ID == b.ID && !a.Cluster.rivals(b.Cluster) }

func sameName(a, b card) string {
	return fmt.Sprintf("the nodes at %s and %s are both named %q: stop one of them", a.Address, b.Address, a.Name)
}

func twoClusters(a, b card) string {
	return fmt.Sprintf("the nodes %q and %q have the data of different clusters: correct the seeds, or empty the data directories of the wrong cluster", a.Name, b.Name)
}
