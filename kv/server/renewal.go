package server

import (
	"context"
	"errors"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/tenet-go/tenet/kv"
)

// The response to a renewal has the lease's TTL. The local state cannot supply it:
// the ID may have been granted again with a shorter TTL, and the lease would then
// end earlier than its client expects. So the command itself returns the TTL.

// withTTLTag precedes a kv.Renew whose result has the TTL as its only Count. No
// other command begins with it. It needs rulesVersion on all members.
const withTTLTag = "\x7e"

// applyWithTTL applies a command that had withTTLTag.
func (a withMetadata) applyWithTTL(index uint64, command string) string {
	c, err := kv.DecodeCommand(command)
	renewal, renews := c.Do.(kv.Renew)
	if err != nil || !renews {
		return kv.Answer{Outcome: kv.Malformed}.Encode()
	}
	result := a.Apply(index, command)
	answer, err := kv.DecodeAnswer(result)
	if err != nil || answer.Outcome != kv.Done {
		return result
	}
	a.View(func(state *kv.State) {
		l, _ := state.Lease(renewal.Lease)
		answer.Results = []kv.Result{{Count: l.TTL}}
	})
	return answer.Encode()
}

// renew responds with a TTL of 0 if the user has no such lease. An error would
// end the stream, and with it the renewals of the client's other leases.
func (s leases) renew(ctx context.Context, id int64) (*pb.LeaseKeepAliveResponse, error) {
	s.extendToken(ctx)
	var l kv.LeaseState
	a, err := s.do(ctx, s.user(ctx), kv.Renew{Lease: uint64(id)})
	switch {
	case errors.Is(err, kv.ErrNoLease) || errors.Is(err, kv.ErrNotOwner):
	case err != nil:
		return nil, err
	case len(a.Results) > 0:
		l.TTL = a.Results[0].Count
	default: // rulesVersion is not active yet
		if err := s.read(ctx, false, func(state *kv.State) { l, _ = state.Lease(uint64(id)) }); err != nil {
			return nil, err
		}
	}
	return &pb.LeaseKeepAliveResponse{Header: s.header(a.Revision), ID: id, TTL: seconds(l.TTL)}, nil
}
