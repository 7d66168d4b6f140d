package hashicorp

import (
	"errors"
	"slices"

	"github.com/hashicorp/raft"
)

// BootstrapCluster creates a cluster of these voters, which must include this
// server. Call it on one of them, or with the same voters on several. It fails
// with raft.ErrCantBootstrap if the server has data, which is always so with
// Config.Servers.
func (r *Raft) BootstrapCluster(configuration raft.Configuration) raft.Future {
	founders, result := slices.Clone(configuration.Servers), make(chan error, 1)
	select {
	case r.tasks <- func() { result <- r.found(founders) }:
	case <-r.running.Done():
		result <- raft.ErrRaftShutdown
	}
	return start(func() error { return <-result })
}

// found starts an initial member, in the goroutine of run.
func (r *Raft) found(founders []raft.Server) error {
	if r.used {
		return raft.ErrCantBootstrap
	}
	if len(founders) == 0 {
		return errors.New("hashicorp: the configuration has no servers, expected at least this one")
	}
	c, err := Config{LocalID: r.config.LocalID, Servers: founders, Node: r.config.Node}.node()
	if err != nil {
		return err
	}
	c.Join = false
	if err := r.enter(c, founders); err != nil {
		return err
	}
	n := r.node.Load()
	if n.host.Identity().Joined() { // the server has lost its disk
		return raft.ErrCantBootstrap
	}
	for _, s := range founders {
		r.background.Go(func() { r.inviteFounder(n, s) })
	}
	return nil
}

// inviteFounder invites an initial member until it runs, or a leader takes over.
func (r *Raft) inviteFounder(n *incarnation, s raft.Server) {
	for n.Err() == nil && pause(r.running, retryInterval) {
		if leader, _ := n.Leader(); leader != 0 {
			return
		}
		if name, _ := n.greet(r.running, s, greeting{Founders: n.servers}); name != "" {
			return
		}
	}
}
