package server

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/lock"
)

// leases implements etcd's Lease service.
type leases struct {
	pb.UnimplementedLeaseServer
	*Server
}

const (
	ticksPerSecond = uint64(time.Second / lock.Tick)
	// maxTTL is the longest TTL that etcd accepts, in seconds.
	maxTTL = 9_000_000_000
	// maxRenewals is the maximum number of in-flight renewals per stream.
	maxRenewals = 256
)

func seconds(ticks uint64) int64 { return int64(ticks / ticksPerSecond) }

// newID returns a new lease ID. A server's IDs increase, as in etcd, but by
// random steps, so that another user cannot predict and take them.
func (s leases) newID() uint64 { return s.lastLease.Add(1+rand.Uint64N(1<<32))%kv.MaxLease + 1 }

// LeaseGrant grants a lease. It raises a short TTL to 1.5 election timeouts,
// rounded up to whole seconds, to allow time for a leader election.
func (s leases) LeaseGrant(ctx context.Context, r *pb.LeaseGrantRequest) (*pb.LeaseGrantResponse, error) {
	if r.TTL > maxTTL {
		return nil, rpctypes.ErrGRPCLeaseTTLTooLarge
	}
	if r.ID < 0 {
		return nil, status.Error(codes.Unimplemented, "negative lease IDs not implemented: use a positive ID, or 0 to let the server choose")
	}
	least := int64((s.config.Node.ElectionTimeout*3/2 + time.Second - 1) / time.Second)
	grant := kv.Grant{Lease: cmp.Or(uint64(r.ID), s.newID()), TTL: min(uint64(max(r.TTL, least))*ticksPerSecond, kv.MaxTTL)}
	a, err := s.do(ctx, s.user(ctx), grant)
	if err != nil {
		return nil, err
	}
	return &pb.LeaseGrantResponse{Header: s.header(a.Revision), ID: int64(grant.Lease), TTL: seconds(grant.TTL)}, nil
}

func (s leases) LeaseRevoke(ctx context.Context, r *pb.LeaseRevokeRequest) (*pb.LeaseRevokeResponse, error) {
	a, err := s.do(ctx, s.user(ctx), kv.Revoke{Lease: uint64(r.ID)})
	if err != nil {
		return nil, err
	}
	return &pb.LeaseRevokeResponse{Header: s.header(a.Revision)}, nil
}

// LeaseKeepAlive runs renewals concurrently, since each is written to the log,
// and responds in request order.
func (s leases) LeaseKeepAlive(stream pb.Lease_LeaseKeepAliveServer) error {
	ctx, cancel := s.lasting(stream.Context())
	defer cancel(nil)
	var underWay []chan *pb.LeaseKeepAliveResponse
	for requests := receive(ctx, cancel, stream.Recv); requests != nil || len(underWay) > 0; {
		var first chan *pb.LeaseKeepAliveResponse
		if len(underWay) > 0 {
			first = underWay[0]
		}
		next := requests
		if len(underWay) == maxRenewals {
			next = nil
		}
		select {
		case r, open := <-next:
			if !open {
				requests = nil
				continue
			}
			done := make(chan *pb.LeaseKeepAliveResponse, 1)
			underWay = append(underWay, done)
			s.background.Go(func() {
				if response, err := s.renew(ctx, r.ID); err != nil {
					cancel(err)
				} else {
					done <- response
				}
			})
		case response := <-first:
			underWay = underWay[1:]
			if err := stream.Send(response); err != nil {
				return err
			}
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

func (s leases) LeaseTimeToLive(ctx context.Context, r *pb.LeaseTimeToLiveRequest) (response *pb.LeaseTimeToLiveResponse, err error) {
	h, u := s.budget.hold(ctx), s.user(ctx)
	defer h.release()
	err = h.fit(func() (denied error) {
		err := s.readFrozen(ctx, func(state *kv.State) { response, denied = s.timeToLive(h, u, state, r) })
		return cmp.Or(err, denied)
	})
	if err != nil {
		return nil, err
	}
	return attach(h, response), nil
}

// timeToLive returns nil if the response does not fit into h.
func (s leases) timeToLive(h *hold, u *user, state *kv.State, r *pb.LeaseTimeToLiveRequest) (*pb.LeaseTimeToLiveResponse, error) {
	response := &pb.LeaseTimeToLiveResponse{Header: s.header(state.Revision()), ID: r.ID, TTL: -1}
	l, found := state.Lease(uint64(r.ID))
	if !found {
		return response, nil
	}
	if !u.sees(l) {
		return nil, kv.ErrNotOwner
	}
	// Clients expect less than was granted, also right after the grant.
	if response.TTL, response.GrantedTTL = seconds(max(l.Left, 1)-1), seconds(l.TTL); !r.Keys {
		return response, nil
	}
	for key := range state.AttachedKeys(l.Lease) {
		switch {
		case u.read.cover(kv.Span{Key: key}):
			if !h.add(2*len(key) + 64) {
				return nil, nil
			}
			response.Keys = append(response.Keys, readOnly(key))
		case u.account != "":
			return nil, rpctypes.ErrGRPCPermissionDenied
		}
	}
	return response, nil
}

// LeaseLeases lists leases in order of expiry, with a precision of one tick.
func (s leases) LeaseLeases(ctx context.Context, _ *pb.LeaseLeasesRequest) (*pb.LeaseLeasesResponse, error) {
	const leaseCost = 160 // as a kv.LeaseState, as a message, and encoded
	response, h, u := &pb.LeaseLeasesResponse{}, s.budget.hold(ctx), s.user(ctx)
	defer h.release()
	var all []kv.LeaseState
	if err := h.fit(func() error {
		return s.readFrozen(ctx, func(state *kv.State) {
			if _, n := state.Time(); h.add(n * leaseCost) {
				response.Header, all = s.header(state.Revision()), state.Leases()
			}
		})
	}); err != nil {
		return nil, err
	}
	slices.SortStableFunc(all, func(a, b kv.LeaseState) int { return cmp.Compare(a.Left, b.Left) })
	var listed []uint64
	for _, l := range all {
		if u.sees(l) {
			response.Leases, listed = append(response.Leases, &pb.LeaseStatus{ID: int64(l.Lease)}), append(listed, l.Lease)
		}
	}
	if err := s.permitLeases(ctx, u, u.read, listed); err != nil {
		return nil, err
	}
	return attach(h, response), nil
}
