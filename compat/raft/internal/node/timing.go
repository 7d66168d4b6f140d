package node

import (
	"time"

	"github.com/tenet-go/tenet/machine"
	core "github.com/tenet-go/tenet/raft"
)

// timing gives the timers of the core the durations of a raft.Config.
type timing struct{ n *Node }

func (t timing) Timeout(timer machine.Timer) (least, most time.Duration) {
	config := &t.n.env.Config
	switch timer {
	case core.ElectionTimer:
		if t.n.isCandidate() {
			return config.ElectionTimeout, 2 * config.ElectionTimeout
		}
		return config.HeartbeatTimeout, 2 * config.HeartbeatTimeout
	case core.LeaderTimer:
		return config.HeartbeatTimeout, config.HeartbeatTimeout
	case core.HeartbeatTimer:
		return t.n.heartbeatInterval(), t.n.heartbeatInterval()
	default:
		// The quorum timer also ends a transfer, so the lease is checked apart.
		return config.ElectionTimeout, config.ElectionTimeout
	}
}

// holdElectionTimer keeps the time of this server's own writes out of an election.
// A vote takes up to three of them. On a slow disk, each election would otherwise
// time out before its first request is sent.
func (n *Node) holdElectionTimer() {
	inElection := n.core.Leader() == core.None && n.core.VotedFor() != core.None
	if inElection && !n.log.writingSince.IsZero() {
		n.driver.Restart(core.ElectionTimer)
	}
}

func (n *Node) isCandidate() bool {
	return n.core != nil && (n.core.Role() == core.Candidate || n.core.Role() == core.PreCandidate)
}

// heartbeatInterval lets a follower miss a few heartbeats within the lease.
func (n *Node) heartbeatInterval() time.Duration {
	return min(n.env.Config.HeartbeatTimeout/10, n.env.Config.LeaderLeaseTimeout/5)
}

// responseTimeout is how long a caller waits for servers that do not respond.
// Programs set very short election timeouts in their tests, so it has a minimum.
func (n *Node) responseTimeout() time.Duration {
	return max(2*n.env.Config.ElectionTimeout, 2*time.Second)
}
