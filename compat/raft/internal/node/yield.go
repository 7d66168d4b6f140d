package node

import (
	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/compat/raft/internal/future"
)

// A server whose FSM cannot go on still keeps up with the log, and may win an election.
// That is needed if all FSMs have refused a backup, because only a leader takes a valid one.
// But as soon as another voter shows that its FSM has got further, that one must lead.

// reachedByFSM returns the index that the FSM has applied, or 0 if it cannot go on.
func (n *Node) reachedByFSM() uint64 {
	if n.fsm.failure != nil {
		return 0
	}
	return n.Applied()
}

// yieldIfStuck begins a transfer of leadership if this leader's FSM cannot go on.
func (n *Node) yieldIfStuck() {
	// A backup that is under way may be the remedy.
	hasBackup := n.lead.backup.holdsLog() || len(n.requests.backup) > 0
	if n.fsm.failure == nil || n.lead.transfer != nil || hasBackup {
		return
	}
	obstacle := n.Applied() + 1
	if snapshot := n.fsm.unrestored; snapshot != nil {
		obstacle = snapshot.Index
	}
	for _, p := range n.peers {
		if p.Suffrage != raft.Voter || p.applied < obstacle {
			continue
		}
		// If this transfer fails, the next one needs a new response.
		p.applied = 0
		if n.beginTransfer(&Transfer{To: p.ID, Future: future.New(nil)}) == nil {
			n.env.Logger.Warn("the FSM cannot go on, so this server transfers leadership", "to", p.ID)
			return
		}
	}
}
