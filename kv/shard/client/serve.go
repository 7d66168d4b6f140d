package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
)

// The first byte of each call to a node. Writes are no calls: they go to a
// shard's log through a replicated.Client.
const (
	// callAsk has a shard.Request with a question. The response has the leader's
	// ID and the shard.Answer.
	callAsk byte = iota + 1
	// callLayout has the lowest version of the directory that is of interest. The
	// response is a layout.
	callLayout
	// callReport has a report. The response lists leadership transfers.
	callReport
)

func callKind(firstGroup uint64) string { return fmt.Sprintf("shards from group %d", firstGroup) }

// serve implements rpc.Handler. No call waits longer than two election timeouts,
// so that its caller can turn to another node.
func (n *node) serve(ctx context.Context, request []byte) ([]byte, error) {
	ctx, cancel := n.rt.WithTimeout(ctx, 2*n.interval)
	defer cancel()
	if len(request) == 0 {
		return nil, errors.New("the request is empty")
	}
	r := wire.InPlace(request[1:])
	switch request[0] {
	case callAsk:
		return n.serveQuestion(ctx, request[1:])
	case callLayout:
		next := r.Uvarint("version")
		if err := r.End(); err != nil {
			return nil, err
		}
		return n.serveLayout(ctx, next)
	case callPin:
		return n.servePin(ctx, r)
	case callPage:
		return n.servePage(ctx, r)
	case callReport:
		report := readReport(r)
		if err := errors.Join(r.End(), rpc.RequireNode(ctx)); err != nil {
			return nil, err
		}
		return n.placer.hear(n.rt.Now(), report), nil
	}
	return nil, fmt.Errorf("the request is of kind %d, expected %d to %d", request[0], callAsk, callReport)
}

func (n *node) serveQuestion(ctx context.Context, request []byte) ([]byte, error) {
	r, err := shard.DecodeRequest(string(request))
	if err != nil {
		return nil, err
	}
	q, asks := r.Command.(shard.Question)
	local := n.replicaOf(r.Shard)
	if !asks {
		return nil, errors.New("the command is not a question")
	} else if local == nil || !local.usable(r.Shard) {
		return nil, fmt.Errorf("node %d has no replica of shard %d", n.id, r.Shard)
	}
	// Even a question that a stale replica could answer must not wait at one that
	// is cut off.
	if err := local.catchUp(ctx); err != nil {
		return nil, err
	}
	a, err := local.ask(ctx, q)
	if err != nil && ctx.Err() == nil {
		return nil, err
	}
	result := a.AppendTo(nil) // after a timeout it is Blocked, or has no changes
	if len(result) > rpc.MaxResponse-32 {
		result = shard.Answer{Outcome: shard.Done, Era: a.Era, Keys: kv.Answer{Outcome: kv.TooLarge, Revision: a.Keys.Revision}}.AppendTo(nil)
	}
	leader, _ := local.node.Leader()
	return append(wire.AppendUint(wire.AppendUint(nil, leader), len(result)), result...), nil
}

// serveLayout responds when the directory has a version of at least next, or
// without a directory after a timeout.
func (n *node) serveLayout(ctx context.Context, next uint64) ([]byte, error) {
	if err := n.ready(ctx); err != nil {
		return nil, fmt.Errorf("node %d is not yet a member of a running store: %w", n.id, err)
	}
	l := layout{timeout: n.timeout, interval: n.interval, members: n.members()}
	if t, err := n.tableWhen(ctx, func(t *table) bool { return t.Version >= next }); err == nil {
		l.directory, l.members = t.Directory, n.members()
	}
	return l.appendTo(nil), nil
}
