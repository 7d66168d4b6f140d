package client

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/machine"
)

// This file serves a node that does not reach the leader of the first group. It
// gets the directory, and sends its commands and reports, through its other peers.

// detour returns the address of a random peer if this node has no connection to
// the leader of the first group, and otherwise "". It considers only connected
// peers, whose handshake has shown that they belong to this cluster.
func (n *node) detour() string {
	leader, _ := n.first.node.Leader()
	if leader == n.id {
		return ""
	}
	var connected []machine.NodeID
	for id, link := range n.server.Host().Peers() {
		if link.Connected {
			connected = append(connected, id)
		}
	}
	if len(connected) == 0 || slices.Contains(connected, leader) {
		return ""
	}
	slices.Sort(connected)
	return n.server.Host().AddressOf(connected[n.rt.Rand().IntN(len(connected))])
}

// fetchDirectories follows the directory of peers while a detour is needed.
func (n *node) fetchDirectories() {
	known := n.table.Load().Version
	if known == 0 && n.config.ReplicationFactor == 0 {
		return
	}
	if l := n.fetched.Load(); l != nil {
		known = max(known, l.directory.Version)
	}
	for address := n.detour(); address != ""; address = n.detour() {
		ctx, cancel := n.attempt(n.life, 0)
		l, err := n.fetchLayout(ctx, address, known+1)
		if cancel(); err != nil {
			return
		}
		if l.directory != nil && l.directory.Version > known {
			known = l.directory.Version
			n.fetched.Store(l)
			n.first.notify()
		}
	}
}

// logged returns the directory that this node's log has.
func (n *node) logged() *directory.Directory {
	if d := n.first.directory.Load(); d != nil {
		return d
	}
	return new(directory.Directory)
}

// ahead returns a peer's layout that is newer than the log's directory, or nil.
func (n *node) ahead() *layout {
	if l := n.fetched.Load(); l != nil && l.directory.Version > n.logged().Version {
		return l
	}
	return nil
}

// directoryLog proposes commands of the directory. On a detour it may apply one
// several times, even after Do has returned.
type directoryLog struct{ *node }

// Do implements proposer.
func (n directoryLog) Do(ctx context.Context, command string) (string, error) {
	retries := 0
	for address := n.detour(); address != ""; address, retries = n.detour(), retries+1 {
		attempt, cancel := n.attempt(ctx, 0)
		result, err := n.calls.Call(attempt, address, append([]byte{callDirect}, command...))
		if cancel(); err == nil {
			return string(result), nil
		}
		if err := n.backOff(ctx, n.table.Load(), retries); err != nil {
			return "", outcome.Unknown(fmt.Errorf("the leader of the shard map is unreachable: %w", err))
		}
	}
	result, err := n.first.node.Do(ctx, command)
	if retries > 0 {
		err = outcome.Unknown(err)
	}
	return result, err
}

func (n *node) serveDirect(ctx context.Context, command string) ([]byte, error) {
	_, err := directory.DecodeCommand(command)
	if err := errors.Join(err, rpc.RequireNode(ctx)); err != nil {
		return nil, err
	}
	result, err := n.first.node.Do(ctx, command)
	return []byte(result), err
}

// serveReport passes a report to the placer.
func (n *node) serveReport(ctx context.Context, kind byte, r *wire.Reader) ([]byte, error) {
	p := readReport(r)
	if err := errors.Join(r.End(), rpc.RequireNode(ctx)); err != nil {
		return nil, err
	}
	if p.relayed = kind != callReport; kind == callRelay {
		return n.sendReport(ctx, callRelayed, p)
	}
	return n.placer.hear(n.rt.Now(), p), nil
}
