package pinning

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// Verdict is what a client does with a node.
type Verdict int

const (
	// Refuse means that the node is a stranger.
	Refuse Verdict = iota
	// Stay means that the node belongs to the client's cluster.
	Stay
	// Follow means that the node's cluster becomes the client's.
	Follow
	// Replaced means that a restored or recovered cluster has taken the place of the
	// client's. It may have given the client's sessions to others, so the caller must
	// create a new client.
	Replaced
)

// Poll is what a client has found at its addresses.
type Poll struct {
	// Given are the addresses that the caller has configured, and Members the last known
	// addresses of the members. Neither has duplicates.
	Given, Members []string
	// Unresolved has the given DNS names whose lookup has failed.
	Unresolved []string
	// WasMember means that a given address has been that of a member.
	WasMember bool
	// Reports has an entry for each address that has responded.
	Reports map[string]Report
	// Repeats are the reports from further connections to the given addresses that are no
	// member's. At a load balancer, each may reach another node.
	Repeats []Report
}

// Decide is the rule. own is nil until the client has a cluster.
//
//  1. A client begins with the cluster that responds at the most of its given
//     addresses within firstPollTimeout, and refuses a tie. A DNS name counts
//     as all its records.
//  2. It then uses only nodes that share that cluster's data directory IDs,
//     which new members inherit.
//  3. It follows a cluster that was founded again only if its own responds
//     nowhere within pollTimeout, and the new one has most of the members' or
//     of the given addresses. One given address is not enough for that if it
//     was a member's. A slow lookup does not count against pollTimeout.
//  4. A given address that is no member's may be a load balancer, so the client
//     looks for its cluster there with maxRepeats connections. It does not follow
//     given addresses to a single node, unless its own cluster had only one, or
//     that node's cluster reports most of the members' addresses as its own.
//  5. It never follows a restored or recovered cluster: see Replaced.
func Decide(own *Report, node Report, p Poll) Verdict {
	switch {
	case own == nil && p.prevails(node):
		return Follow
	case own == nil:
		return Refuse
	case own.includes(node):
		return Stay
	case p.finds(*own):
		return Refuse
	case node.recoveredFrom(*own):
		return Replaced
	case !node.established() || !p.takenOverBy(node):
		return Refuse
	case node.Origin != own.Origin:
		return Replaced
	case p.hasMajority(node, p.Members) || p.isAtMembers(node):
		return Follow
	case p.nodesAtGiven(node) < min(2, len(p.Members)):
		// A balancer may send all connections to one stray backend: it has the fewest,
		// or the client's cluster is down.
		return Refuse
	}
	return Follow
}

// count returns at how many of the addresses a cluster has responded.
func (p Poll) count(cluster Report, addresses []string) int {
	count := 0
	for _, address := range addresses {
		if r, responded := p.Reports[address]; responded && cluster.includes(r) {
			count++
		}
	}
	return count
}

// finds reports whether a cluster has responded at any address.
func (p Poll) finds(cluster Report) bool {
	return p.nodesAtGiven(cluster) > 0 || p.count(cluster, p.Members) > 0
}

// nodesAtGiven returns how many nodes of a cluster have responded at the given addresses.
func (p Poll) nodesAtGiven(cluster Report) int {
	reports := slices.Clone(p.Repeats)
	for _, address := range p.Given {
		if r, responded := p.Reports[address]; responded {
			reports = append(reports, r)
		}
	}
	nodes := map[machine.NodeID]bool{}
	for _, r := range reports {
		if cluster.includes(r) {
			nodes[r.Node] = true
		}
	}
	return len(nodes)
}

// hasMajority reports whether a cluster has responded at more than half of the addresses.
func (p Poll) hasMajority(cluster Report, addresses []string) bool {
	return 2*p.count(cluster, addresses) > len(addresses)
}

// isAtMembers reports whether a cluster's own members have more than half of the members'
// addresses. That shows a new founding to a client which reaches one node through a proxy.
func (p Poll) isAtMembers(cluster Report) bool {
	shared := 0
	for _, address := range p.Members {
		if slices.Contains(cluster.Members, address) {
			shared++
		}
	}
	return 2*shared > len(p.Members)
}

// takenOverBy reports whether a cluster has most of the members' or the given addresses.
func (p Poll) takenOverBy(cluster Report) bool {
	// The address of a load balancer stands for a whole cluster, but that of a member does not.
	oneMember := len(p.Given) == 1 && (p.WasMember || slices.Contains(p.Members, p.Given[0]))
	// An unresolved name may have many records, of which the cluster has only one.
	resolved := slices.DeleteFunc(slices.Clone(p.Given), func(a string) bool { return slices.Contains(p.Unresolved, a) })
	mostGiven := 2*p.count(cluster, resolved) > len(p.Given)
	return p.hasMajority(cluster, p.Members) || !oneMember && mostGiven
}

// prevails reports whether a node's cluster is a better first choice than each other one.
func (p Poll) prevails(node Report) bool {
	for _, address := range p.Given {
		other, responded := p.Reports[address]
		if responded && !node.includes(other) && !p.prefers(node, other) {
			return false
		}
	}
	return true
}

// prefers reports whether a client without a cluster chooses a rather than b.
func (p Poll) prefers(a, b Report) bool {
	switch {
	case a.recoveredFrom(b) || b.recoveredFrom(a):
		return a.recoveredFrom(b)
	case a.established() != b.established():
		return a.established()
	}
	return p.count(a, p.Given) > p.count(b, p.Given)
}
