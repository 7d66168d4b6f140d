package node

import (
	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/compat/raft/internal/entry"
)

// Limits are the sizes that bound a node's memory and messages. Only tests change
// them, to reach each limit with little data.
type Limits struct {
	// MessageBytes, InflightBytes and UncommittedBytes are those of the core.
	MessageBytes, InflightBytes, UncommittedBytes int
	// KeptBytes is how much of the committed log stays in memory after a
	// checkpoint. The next one is due at twice that, or at InflightBytes while a
	// follower catches up. It can be small, because it only serves to repeat a lost
	// message: those for a slow follower are queued.
	KeptBytes int
	// ReloadedBytes is how much is appended before a checkpoint is stored again. It
	// limits what a restart reads into memory.
	ReloadedBytes int
	// FormerMembers limits the removed servers that a core keeps as learners.
	FormerMembers int
}

var defaultLimits = Limits{
	// Every transport must carry this much anyway.
	MessageBytes:     raft.SuggestedMaxDataSize,
	InflightBytes:    8 << 20,
	UncommittedBytes: 16 << 20,
	KeptBytes:        128 << 10,
	ReloadedBytes:    16 << 20,
	FormerMembers:    128,
}

// HeldBytes returns the size of the entries in the core, and of those among them
// that a checkpoint could drop. It reads every entry.
func (n *Node) HeldBytes() (all, committed int) {
	if n.core == nil {
		return 0, 0
	}
	index, _ := n.core.Base()
	for _, e := range n.core.Entries() {
		index++
		all += entry.Size(e)
		if index <= min(n.core.Commit(), n.log.commit) {
			committed += entry.Size(e)
		}
	}
	return all, committed
}
