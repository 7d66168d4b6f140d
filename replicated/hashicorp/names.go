package hashicorp

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/machine"
)

// Tenet never reuses a node ID, but hashicorp/raft reuses server IDs. So a server
// that returns after its removal or the loss of its disk is a new node, with a new
// name. The first name of a server is its ID, and later ones add a random suffix.
const (
	suffixMark = "\x00#"
	suffixes   = 1 << 16
)

func withSuffix(id raft.ServerID, suffix int) raft.ServerID {
	return id + suffixMark + raft.ServerID(strconv.Itoa(suffix))
}

func newName(id raft.ServerID) raft.ServerID { return withSuffix(id, rand.IntN(suffixes)) }

// idOf returns the ID of the server that has a name.
func idOf(name raft.ServerID) raft.ServerID {
	id, _, _ := strings.Cut(string(name), suffixMark)
	return raft.ServerID(id)
}

// findName returns the name under which a server has a node ID. If there is none,
// it returns the first name.
func findName(id raft.ServerID, node machine.NodeID) raft.ServerID {
	if nodeID(id) == node {
		return id
	}
	for suffix := range suffixes {
		if name := withSuffix(id, suffix); nodeID(name) == node {
			return name
		}
	}
	return id
}

// nodeID returns the node ID for a name. It must never change, because data
// directories store its results.
func nodeID(id raft.ServerID) machine.NodeID {
	if n, err := strconv.ParseUint(string(id), 10, 31); err == nil && id[0] != '0' {
		return machine.NodeID(n)
	}
	return machine.NodeID(crc32.ChecksumIEEE([]byte(id)) | 1<<31)
}

// names is the inverse of nodeID, for the nodes that a cluster has had.
type names map[machine.NodeID]raft.ServerID

const maxID = 1024

// check returns an error if id cannot be added.
func (n names) check(id raft.ServerID) error {
	if id == "" || len(id) > maxID || !utf8.ValidString(string(id)) {
		return fmt.Errorf("invalid server ID %.40q, expected 1 to %d bytes of UTF-8", id, maxID)
	}
	if other := n[nodeID(id)]; other != "" && other != id {
		return fmt.Errorf("server IDs %q and %q have the same hash: choose another ID", other, id)
	}
	return nil
}
