package raft

import (
	"time"

	hashicorp "github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/compat/raft/internal/future"
	"github.com/tenet-go/tenet/compat/raft/internal/node"
	"github.com/tenet-go/tenet/compat/raft/internal/storage"
)

// BootstrapCluster stores the first configuration of a cluster, before [NewRaft].
// Call it on one voter, or with the same configuration on several. It returns
// [ErrCantBootstrap] if the stores have any state.
func BootstrapCluster(conf *Config, logs LogStore, stable StableStore, snaps SnapshotStore, trans Transport, configuration Configuration) error {
	if err := ValidateConfig(conf); err != nil {
		return err
	}
	return storage.Stores{Logs: logs, Stable: stable, Snapshots: snaps, Transport: trans}.Bootstrap(configuration)
}

// RecoverCluster gives a stopped server a configuration by force, after its cluster
// has lost its quorum for good. It applies the whole log to fsm, also logs that were
// never committed, and replaces the log with a snapshot. Discard fsm afterwards.
//
// Call it on the server with the newest log, with itself as the only voter. Once it
// leads, add the others with empty stores through [Raft.AddVoter].
//
// Programs may also call it with the same configuration on each server that has data,
// and list only those. Of two, the newer log wins. Of more, a majority may elect a
// leader that lacks the end of another server's log. That server then logs an error
// and takes no logs, until it is started with empty stores.
func RecoverCluster(conf *Config, fsm FSM, logs LogStore, stable StableStore, snaps SnapshotStore, trans Transport, configuration Configuration) error {
	if err := hashicorp.RecoverCluster(conf, fsm, logs, stable, snaps, trans, configuration); err != nil {
		return err
	}
	return storage.Stores{Stable: stable}.ForgetRepair()
}

// BootstrapCluster is the function [BootstrapCluster] for a running server. It
// fails with [ErrNotVoter] unless this server is a voter in the configuration.
func (r *Raft) BootstrapCluster(configuration Configuration) Future {
	own := configuration.Clone()
	return r.call(0, func(f *future.Future) { r.node.Bootstrap(own, f) })
}

// AddVoter adds a voter, promotes a nonvoter, or changes the address of a voter.
//
// The server is [Staging] until it has caught up, and the leader then promotes it.
// The future waits for that. It succeeds earlier if the server does not respond, or
// needs more than 10 s; the promotion then follows by itself.
//
// Only the leader changes the configuration. Unless prevIndex is 0, the change fails
// if the latest configuration has another index. The timeout is that of [Raft.Apply].
// A change takes several logs, and the future has the index of the last.
func (r *Raft) AddVoter(id ServerID, address ServerAddress, prevIndex uint64, timeout time.Duration) IndexFuture {
	return r.change(2, node.Change{Command: AddVoter, ID: id, Address: address, PrevIndex: prevIndex}, timeout)
}

// AddNonvoter adds a server that gets the log but has no vote. For a server of the
// configuration, it changes only the address. See [Raft.AddVoter] for the rest.
func (r *Raft) AddNonvoter(id ServerID, address ServerAddress, prevIndex uint64, timeout time.Duration) IndexFuture {
	return r.change(3, node.Change{Command: AddNonvoter, ID: id, Address: address, PrevIndex: prevIndex}, timeout)
}

// RemoveServer removes a server, which may be added again later, with or without
// its stores. It fails if a majority of the remaining voters is down. A leader that
// removes itself transfers leadership. See [Raft.AddVoter] for the rest.
func (r *Raft) RemoveServer(id ServerID, prevIndex uint64, timeout time.Duration) IndexFuture {
	return r.change(2, node.Change{Command: RemoveServer, ID: id, PrevIndex: prevIndex}, timeout)
}

// DemoteVoter makes a server a nonvoter. See [Raft.RemoveServer] for the rest.
func (r *Raft) DemoteVoter(id ServerID, prevIndex uint64, timeout time.Duration) IndexFuture {
	return r.change(3, node.Change{Command: DemoteVoter, ID: id, PrevIndex: prevIndex}, timeout)
}

// AddPeer adds a voter whose ID is its address. It needs ProtocolVersion 1 or 2.
//
// Deprecated: Use [Raft.AddVoter].
func (r *Raft) AddPeer(peer ServerAddress) Future {
	return r.changePeer(node.Change{Command: AddVoter, ID: ServerID(peer), Address: peer})
}

// RemovePeer removes a server whose ID is its address. It needs ProtocolVersion 1 or 2.
//
// Deprecated: Use [Raft.RemoveServer].
func (r *Raft) RemovePeer(peer ServerAddress) Future {
	return r.changePeer(node.Change{Command: RemoveServer, ID: ServerID(peer)})
}

func (r *Raft) changePeer(change node.Change) Future {
	if r.currentConfig().ProtocolVersion > 2 {
		return future.Failed(ErrUnsupportedProtocol)
	}
	return r.change(1, change, 0)
}

// change makes a change that protocol versions from minVersion on allow.
func (r *Raft) change(minVersion ProtocolVersion, change node.Change, timeout time.Duration) IndexFuture {
	if r.currentConfig().ProtocolVersion < minVersion {
		return future.Failed(ErrUnsupportedProtocol)
	}
	return r.call(timeout, func(f *future.Future) {
		change.Future = f
		r.node.Change(&change)
	})
}
