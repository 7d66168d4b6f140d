// Package creation has what an init shares among hosts, named nodes and clients: the rule
// by which an empty node may create a cluster, the request, and the explanation of a node
// that waits. Package clusterid decides whether the members allow it.
package creation

import (
	"errors"
	"fmt"
	"net"
	"time"
)

// Mode says what an empty node needs to create a cluster, beside its members' answers.
type Mode uint8

// The modes.
const (
	// Default needs a command, unless the cluster is local: see IsLocal.
	Default Mode = iota
	// ByCommand always needs a command. It is for a service with a listener of its own that
	// is not on loopback.
	ByCommand
	// InTest needs no command, whatever network the user of a test package has given it.
	InTest
	// LikeEtcd needs no command, because the tools that start etcd give none.
	LikeEtcd
	// AtOnce does not even need the members. It is for a named node, whose roster has asked
	// them, and for the services that have no init.
	AtOnce
)

// Rule is how a service's empty node gets its cluster. Users cannot set it: a setting would
// still be there when the disk is lost.
type Rule struct {
	Mode Mode
	// ClusterID is that of a node with AtOnce, or "".
	ClusterID string
	// Rejoin replaces the advice for a node that has lost its disk, unless it is "".
	Rejoin string
	// Delay is how long an init waits once all members are empty. It is for locks, which an
	// earlier cluster on the same machines may have granted.
	Delay time.Duration
}

// SelfCreates reports whether a node with these addresses needs no command.
func (r Rule) SelfCreates(network any, addresses ...string) bool {
	return r.Mode == InTest || r.Mode == LikeEtcd || r.Mode == Default && IsLocal(network, addresses...)
}

// IsLocal reports whether all addresses are on loopback, or the network is that of a test
// which asks to be treated so. An address may be "".
func IsLocal(network any, addresses ...string) bool {
	if IsSimulatedLoopback(network) {
		return true
	}
	for _, address := range addresses {
		if address != "" && !isLoopback(address) {
			return false
		}
	}
	return true
}

// IsSimulatedLoopback reports whether a test's network asks to count as loopback. A network
// that wraps another one returns it from its own method IsLocal.
func IsSimulatedLoopback(network any) bool {
	simulated, ok := network.(interface{ IsLocal() bool })
	return ok && simulated.IsLocal()
}

// isLoopback looks up no name, since that could have another answer at the next start.
func isLoopback(address string) bool {
	name, _, err := net.SplitHostPort(address)
	return err == nil && (name == "localhost" || net.ParseIP(name).IsLoopback())
}

// ErrNoCluster is host.ErrNoCluster.
var ErrNoCluster = errors.New("the node has no data, and waits for its cluster")

// Explain returns what an empty node tells its operator and its callers. rejoin is the advice
// for a lost disk, create that for a new cluster, and now what its last survey has found.
func Explain(rejoin, create string, now error) error {
	return fmt.Errorf("%w. Is its volume mounted? If not, mount it, and restart the node. "+
		"If its disk is lost, %s. For a new cluster, %s. "+
		`See "An empty node" in docs/operate/failures.md. At present, %w`, ErrNoCluster, rejoin, create, now)
}

// Advice returns the argument create of Explain, for the node at an address.
func Advice(selfCreates bool, cluster, address string) string {
	if selfCreates {
		return "start all initial members"
	}
	arguments := address
	if cluster != "tenet" { // the default of that flag
		arguments = "--cluster " + cluster + " " + address
	}
	return fmt.Sprintf(`start all initial members, and run "tenet node init %s" once`, arguments)
}
