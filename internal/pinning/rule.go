package pinning

import "slices"

// Verdict is what a client does with a node.
type Verdict int

const (
	// Refuse means that the node is a stranger.
	Refuse Verdict = iota
	// Stay means that the node belongs to the client's cluster, or to its first choice.
	Stay
	// Replaced means that another cluster has taken the place of the client's. It does
	// not have the client's writes and sessions, so the caller must create a new client.
	Replaced
)

// Poll is what a client has found at its addresses.
type Poll struct {
	// Given are the addresses that the caller has configured, and Members the last known
	// addresses of the members. Neither has duplicates.
	Given, Members []string
	// Unresolved has the given DNS names whose lookup has failed.
	Unresolved []string
	// Reports has an entry for each address that has responded.
	Reports map[string]Report
}

// Decide is the rule. own is nil until the client has a cluster.
//
//  1. A client begins with the cluster that responds at the most of its given
//     addresses within firstPollTimeout, and refuses a tie. A DNS name counts
//     as all its records.
//  2. It then uses only nodes of that cluster, and never follows another.
//  3. It gives up if its own cluster responds nowhere within pollTimeout, and a
//     node was recovered from it, or another cluster has most of the members'
//     addresses or of several given ones. A slow lookup does not count against
//     pollTimeout.
func Decide(own *Report, node Report, p Poll) Verdict {
	switch {
	case own == nil && p.prevails(node):
		return Stay
	case own == nil:
		return Refuse
	case own.includes(node):
		return Stay
	case p.finds(*own):
		return Refuse
	case node.recoveredFrom(*own), p.takenOverBy(node):
		return Replaced
	}
	return Refuse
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
	return p.count(cluster, p.Given) > 0 || p.count(cluster, p.Members) > 0
}

// hasMajority reports whether a cluster has responded at more than half of the addresses.
func (p Poll) hasMajority(cluster Report, addresses []string) bool {
	return 2*p.count(cluster, addresses) > len(addresses)
}

// takenOverBy reports whether a cluster has most of the members' or the given addresses.
func (p Poll) takenOverBy(cluster Report) bool {
	// A single address may be that of one member, or of a load balancer with a stray backend.
	several := len(p.Given) > 1
	// An unresolved name may have many records, of which the cluster has only one.
	resolved := slices.DeleteFunc(slices.Clone(p.Given), func(a string) bool { return slices.Contains(p.Unresolved, a) })
	mostGiven := 2*p.count(cluster, resolved) > len(p.Given)
	return p.hasMajority(cluster, p.Members) || several && mostGiven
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
