// Package peers interprets a host's addresses and connections for the members of a
// group.
package peers

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Host is the part of a host.Host that knows the other nodes.
type Host interface {
	AddressOf(machine.NodeID) string
	Peer(machine.NodeID) transport.PeerStats
	Peers() map[machine.NodeID]transport.PeerStats
}

// Locate returns a copy of members, with addresses for those that have none. The log
// stores no address for an initial member.
func Locate(h Host, members []replog.Member) []replog.Member {
	members = slices.Clone(members)
	for i, m := range members {
		members[i].Address = cmp.Or(m.Address, h.AddressOf(m.ID))
	}
	return members
}

// Unreachable describes each of the members that the host fails to connect to, in
// the order of their IDs. A member that the host does not dial is not among them.
func Unreachable(h Host, members ...replog.Member) []string {
	var problems []string
	stats := h.Peers()
	for _, id := range slices.Sorted(maps.Keys(stats)) {
		_, listed := replog.Find(members, id)
		if listed && !stats[id].Connected {
			problems = append(problems, NoConnection(id, Problem(stats[id])))
		}
	}
	return problems
}

// Reachable reports whether a member is not Unreachable.
func Reachable(h Host, m replog.Member) bool { return len(Unreachable(h, m)) == 0 }

// Problem returns why a connection is down, or "" if it is up or has not failed yet.
func Problem(s transport.PeerStats) string {
	if s.Connected || s.LastError == nil {
		return ""
	}
	return s.LastError.Error()
}

// NoConnection describes a connection that is down, given its Problem.
func NoConnection(id machine.NodeID, problem string) string {
	return fmt.Sprintf("no connection to node %d: %s", id, cmp.Or(problem, "no response yet"))
}

// CannotSendTo reports whether the connection to a peer has failed. The host may
// receive from that peer nevertheless, as when a firewall blocks one direction.
func CannotSendTo(h Host, id machine.NodeID) bool {
	s := h.Peer(id)
	return !s.Connected && s.LastError != nil
}
