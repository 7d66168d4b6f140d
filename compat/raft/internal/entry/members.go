package entry

import (
	"cmp"
	"errors"
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Someone is a node ID that no server has. It stands for a server whose
// identity is unknown or does not matter.
const Someone machine.NodeID = 1

// NodeID returns the node ID of a server, which is the same on all servers and
// for all time. [Members] refuses two servers that share one.
func NodeID(id raft.ServerID) machine.NodeID {
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(id)) // a hash never fails
	return max(machine.NodeID(hash.Sum32()), Someone+1)
}

// Members validates a configuration, and returns it as members of the core. A
// server that is staging is a learner.
func Members(c raft.Configuration) ([]replog.Member, error) {
	if err := check(c); err != nil {
		return nil, err
	}
	members := make([]replog.Member, len(c.Servers))
	for i, server := range c.Servers {
		kind := replog.Learner
		if server.Suffrage == raft.Voter {
			kind = replog.Voter
		}
		members[i] = replog.Member{ID: NodeID(server.ID), Kind: kind, Address: label(i, server)}
	}
	sortMembers(members)
	if err := replog.CheckMembers(members); err != nil {
		return nil, fmt.Errorf("the configuration exceeds a limit: %w", err)
	}
	return members, nil
}

func sortMembers(members []replog.Member) {
	slices.SortFunc(members, func(a, b replog.Member) int { return cmp.Compare(a.ID, b.ID) })
}

func check(c raft.Configuration) error {
	hasVoter := false
	for i, server := range c.Servers {
		if server.ID == "" {
			return fmt.Errorf("empty ID in configuration: the server at %q needs one", server.Address)
		}
		if server.Address == "" {
			return fmt.Errorf("empty address in configuration: server %q needs one", server.ID)
		}
		for _, earlier := range c.Servers[:i] {
			if err := checkPair(earlier, server); err != nil {
				return err
			}
		}
		hasVoter = hasVoter || server.Suffrage == raft.Voter
	}
	if !hasVoter {
		return errors.New("need at least one voter in configuration")
	}
	return nil
}

func checkPair(a, b raft.Server) error {
	switch {
	case a.ID == b.ID:
		return fmt.Errorf("found duplicate ID in configuration: %s", a.ID)
	case a.Address == b.Address:
		return fmt.Errorf("found duplicate address in configuration: %s belongs to %q and %q", a.Address, a.ID, b.ID)
	case NodeID(a.ID) == NodeID(b.ID):
		return fmt.Errorf("the server IDs %q and %q have the same 32-bit hash: give one of them another ID", a.ID, b.ID)
	}
	return nil
}

// label returns the Address of a member, which the core does not interpret. It
// has the server, and its position, because the core sorts members by node ID.
func label(position int, server raft.Server) string {
	return fmt.Sprintf("%d %d %d %s%s", position, server.Suffrage, len(server.ID), server.ID, server.Address)
}

// readLabel is the inverse of label. It gets only what label has written.
func readLabel(text string) (position int, server raft.Server) {
	fields := strings.SplitN(text, " ", 4)
	position, _ = strconv.Atoi(fields[0])
	suffrage, _ := strconv.Atoi(fields[1])
	idBytes, _ := strconv.Atoi(fields[2])
	server.Suffrage = raft.ServerSuffrage(suffrage)
	server.ID = raft.ServerID(fields[3][:idBytes])
	server.Address = raft.ServerAddress(fields[3][idBytes:])
	return position, server
}

// Servers is the inverse of [Members]. It leaves out the former members.
func Servers(members []replog.Member) raft.Configuration {
	servers := make([]raft.Server, len(members)-CountFormer(members))
	for _, member := range members {
		if !isFormer(member) {
			position, server := readLabel(member.Address)
			servers[position] = server
		}
	}
	return raft.Configuration{Servers: servers}
}

// KeepFormer returns members, and as former members all other nodes of earlier.
//
// The core never takes back a node that it has removed, but a server may return
// with its ID and its log. So no node is removed from the core. It becomes a
// learner without an address, to which all messages are lost. Such a learner has
// no effect on quorums, and so the stores and the other servers need not know it.
func KeepFormer(members, earlier []replog.Member) []replog.Member {
	all := slices.Clone(members)
	for _, member := range earlier {
		if _, stays := replog.Find(members, member.ID); !stays {
			all = append(all, replog.Member{ID: member.ID, Kind: replog.Learner})
		}
	}
	sortMembers(all)
	return all
}

// CountFormer returns the number of former members: see [KeepFormer].
func CountFormer(members []replog.Member) int {
	count := 0
	for _, member := range members {
		if isFormer(member) {
			count++
		}
	}
	return count
}

func isFormer(member replog.Member) bool { return member.Address == "" }

// Find returns the position of a server in a configuration, or -1.
func Find(c raft.Configuration, id raft.ServerID) int {
	return slices.IndexFunc(c.Servers, func(s raft.Server) bool { return s.ID == id })
}

// Has reports whether a configuration has a server with that suffrage.
func Has(c raft.Configuration, id raft.ServerID, suffrage raft.ServerSuffrage) bool {
	at := Find(c, id)
	return at >= 0 && c.Servers[at].Suffrage == suffrage
}
