package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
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
	// callRelay is a callReport that the node passes to the leader, as callRelayed.
	callRelay
	callRelayed
	// callDirect has a command of the directory. The response is its result.
	callDirect
	// callOriginLayout is like callLayout. The response has the origin of the
	// store's data, and then the layout as a string.
	callOriginLayout
	// callRecall has a recall. The response is that of callAsk.
	callRecall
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
	case callRecall:
		number, q := readRecall(r)
		if err := r.End(); err != nil {
			return nil, err
		}
		return n.respond(ctx, number, q)
	case callLayout, callOriginLayout:
		next := r.Uvarint("version")
		if err := r.End(); err != nil {
			return nil, err
		}
		l, err := n.serveLayout(ctx, next)
		if request[0] == callOriginLayout {
			l = wire.AppendString(wire.AppendString(nil, *n.origin.Load()), string(l))
		}
		return l, err
	case callPin:
		return n.servePin(ctx, r)
	case callPage:
		return n.servePage(ctx, r)
	case callReport, callRelay, callRelayed:
		return n.serveReport(ctx, request[0], r)
	case callDirect:
		return n.serveDirect(ctx, string(request[1:]))
	}
	return nil, fmt.Errorf("the request is of kind %d, which node %d does not know", request[0], n.id)
}

func (n *node) serveQuestion(ctx context.Context, request []byte) ([]byte, error) {
	r, err := shard.DecodeRequest(string(request))
	if err != nil {
		return nil, err
	}
	q, asks := r.Command.(shard.Question)
	if !asks {
		return nil, errors.New("the command is not a question")
	}
	// Only callRecall shows that the sender has confirmed the snapshot.
	if _, recalls := q.(shard.Recall); recalls {
		return nil, errors.New("the question reads a snapshot that its sender has not confirmed")
	}
	return n.respond(ctx, r.Shard, q)
}

func (n *node) respond(ctx context.Context, number int, q shard.Question) ([]byte, error) {
	local := n.replicaOf(number)
	if local == nil || !local.usable(number) {
		return nil, fmt.Errorf("node %d has no replica of shard %d", n.id, number)
	}
	// Even a question that a stale replica could answer must not wait at one that
	// is cut off. This node's commits in doubt are not those of the caller.
	if err := local.catchUp(outcome.Background(ctx)); err != nil {
		return nil, err
	}
	a, err := local.ask(ctx, q)
	if err != nil && ctx.Err() == nil {
		return nil, err
	}
	leader, _ := local.node.Leader()
	return encodeResponse(leader, a), nil // after a timeout it is Blocked, or has no changes
}

// responseTooLargeError is the error of a read that encodeResponse has refused. It
// matches kv.ErrTooLarge, whose text names the limit and the remedy of a transaction.
type responseTooLargeError struct{}

func (responseTooLargeError) Error() string {
	return fmt.Sprintf("the response from another process exceeds %d MiB: read the range in parts, with Op.Limit", rpc.MaxResponse>>20)
}

func (responseTooLargeError) Is(target error) bool { return target == kv.ErrTooLarge }

func encodeResponse(leader machine.NodeID, a shard.Answer) []byte {
	result := a.AppendTo(nil)
	if len(result) > rpc.MaxResponse-32 {
		result = shard.Answer{Outcome: shard.Done, Era: a.Era, Keys: kv.Answer{Outcome: kv.TooLarge, Revision: a.Keys.Revision}}.AppendTo(nil)
	}
	return append(wire.AppendUint(wire.AppendUint(nil, leader), len(result)), result...)
}

// serveLayout responds when the directory has a version of at least next, or
// without a directory after a timeout.
func (n *node) serveLayout(ctx context.Context, next uint64) ([]byte, error) {
	if err := n.ready(ctx); err != nil {
		return nil, fmt.Errorf("node %d is not yet a member of a running store: %w", n.id, err)
	}
	if next > 0 && n.stalled() {
		return nil, fmt.Errorf("the disk of node %d is stalled", n.id)
	}
	l := layout{timeout: n.timeout, interval: n.interval, members: n.contacts()}
	if t, err := n.tableWhen(ctx, func(t *table) bool { return t.Version >= next }); err == nil {
		l.directory, l.members = t.Directory, n.contacts()
	}
	return l.appendTo(nil), nil
}
