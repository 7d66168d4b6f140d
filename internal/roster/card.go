package roster

import (
	"errors"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/machine"
)

// card is what a node tells others about itself. It is sent as JSON. Its Quorum means
// that the node knows a leader.
type card struct {
	clusterid.Report
	Zone string `json:"zone,omitempty"`
	// Joining means that the node may need an admission, and Leaving that it is
	// shutting down.
	Joining bool `json:"joining,omitempty"`
	Leaving bool `json:"leaving,omitempty"`
	// Undelivered means that the node was removed, and that its hand-over is slow.
	Undelivered bool `json:"undelivered,omitempty"`
	// Released are the leaving nodes that are not active, and that this node is no
	// longer trying to admit.
	Released []machine.NodeID `json:"released,omitempty"`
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

// ignores reports whether an empty node follows no address on another card. A stranger
// calls the former address of one of its members, which this node may have got.
func (c *card) ignores(other card) bool {
	return !c.Cluster.Exists() && other.Cluster.Exists() && !c.IsRelated(other.Report)
}

// clusterOf returns the cluster of a node that knows these directory IDs. It keeps them.
func clusterOf(id host.Identity, directories map[machine.NodeID]string) clusterid.Cluster {
	c := clusterid.Cluster{ID: id.ClusterID, Origin: id.Origin, Nodes: id.Nodes}
	if len(id.Nodes) == 1 {
		c.Directory = directories[id.Nodes[0]]
		return c
	}
	// Drawn node IDs tell clusters apart by themselves.
	maps.DeleteFunc(directories, func(node machine.NodeID, _ string) bool { return drawn(node) || !slices.Contains(id.Nodes, node) })
	if len(directories) > 0 {
		c.Directories = directories
	}
	return c
}

// survey is the result of one round of requests. No decision uses an older
// round: the safety of founding depends on that.
type survey struct {
	// cards are those of the other nodes, sorted by node ID.
	cards []card
	// members are the addresses at which nodes of this one's cluster have responded.
	members []string
	// mute are the addresses of nodes that have accepted a connection, but sent
	// no card. They have no name, or are starting.
	mute []string
	// incompatible is the refusal of a node that shares no protocol version with this
	// one, or nil.
	incompatible error
	// failures describe the requests that have failed.
	failures []string
	// seeds and selfSeeded are the clusterid.Facts of the same names.
	seeds      int
	selfSeeded bool
	// leaving means that the requests have announced that this node is leaving.
	leaving bool
}

// where returns the cards that match.
func where(cards []card, match func(card) bool) []card {
	return slices.DeleteFunc(slices.Clone(cards), func(c card) bool { return !match(c) })
}

// within returns the cards of a cluster's nodes.
func within(cluster clusterid.Cluster, cards []card) []card {
	return where(cards, func(c card) bool { return c.Cluster.Equal(cluster) })
}

func reports(cards []card) (all []clusterid.Report) {
	for _, c := range cards {
		all = append(all, c.Report)
	}
	return all
}

func addresses(cards []card) map[machine.NodeID]string {
	peers := map[machine.NodeID]string{}
	for _, c := range cards {
		peers[c.ID] = c.Address
	}
	return peers
}

// sameNode reports whether two cards are of one node, reached at two addresses.
func sameNode(a, b card) bool { return a.ID == b.ID && !a.Cluster.Rivals(b.Cluster) }
