package server

import (
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// A member's users and roles may be stale. Four mechanisms make up for that:
//
//   - A write is fenced: it has no effect if the rules change before it is
//     applied. See Server.propose.
//   - A read catches up, and is repeated if the rules have changed.
//   - A stream checks the rules before every message that it sends.
//   - Every other call catches up before it is checked.

// need is what a method requires before its handler runs.
type need int

const (
	// needAdmin is the default, so that a method is closed unless it is listed.
	needAdmin need = iota
	// needLocalAdmin is for methods that work without a quorum while Auth is
	// disabled.
	needLocalAdmin
	// needKnownAdmin is for backups. Without a quorum, the local rules decide.
	needKnownAdmin
	// needUser is for methods whose handlers catch up and check the keys.
	needUser
	// needLatestUser is for methods that every user may call.
	needLatestUser
	needNothing
)

func (n need) administrative() bool {
	return n == needAdmin || n == needLocalAdmin || n == needKnownAdmin
}

var needs = map[string]need{
	pb.KV_Range_FullMethodName:                    needUser,
	pb.KV_RangeStream_FullMethodName:              needLatestUser,
	pb.KV_Put_FullMethodName:                      needUser,
	pb.KV_DeleteRange_FullMethodName:              needUser,
	pb.KV_Txn_FullMethodName:                      needUser,
	pb.Watch_Watch_FullMethodName:                 needLatestUser,
	pb.Lease_LeaseGrant_FullMethodName:            needUser,
	pb.Lease_LeaseRevoke_FullMethodName:           needUser,
	pb.Lease_LeaseKeepAlive_FullMethodName:        needLatestUser,
	pb.Lease_LeaseTimeToLive_FullMethodName:       needUser,
	pb.Lease_LeaseLeases_FullMethodName:           needUser,
	v3lockpb.Lock_Lock_FullMethodName:             needUser,
	v3lockpb.Lock_Unlock_FullMethodName:           needUser,
	v3electionpb.Election_Campaign_FullMethodName: needUser,
	v3electionpb.Election_Proclaim_FullMethodName: needUser,
	v3electionpb.Election_Resign_FullMethodName:   needUser,
	v3electionpb.Election_Leader_FullMethodName:   needUser,
	v3electionpb.Election_Observe_FullMethodName:  needLatestUser,
	pb.Cluster_MemberList_FullMethodName:          needLatestUser,
	pb.Maintenance_Status_FullMethodName:          needUser, // stays local, to diagnose a lost quorum
	pb.Maintenance_Defragment_FullMethodName:      needLocalAdmin,
	pb.Maintenance_Hash_FullMethodName:            needLocalAdmin,
	pb.Maintenance_HashKV_FullMethodName:          needLocalAdmin,
	pb.Maintenance_Snapshot_FullMethodName:        needKnownAdmin,
	pb.Auth_UserGet_FullMethodName:                needUser,
	pb.Auth_RoleGet_FullMethodName:                needUser,
	pb.Auth_AuthStatus_FullMethodName:             needNothing,
	pb.Auth_Authenticate_FullMethodName:           needNothing,
}

func needOf(method string, request any) need {
	if alarm, is := request.(*pb.AlarmRequest); is && alarm.Action == pb.AlarmRequest_GET {
		return needLatestUser
	} else if strings.HasPrefix(method, "/grpc.health.v1.Health/") {
		return needNothing
	}
	return needs[method]
}

// enter checks a call before its handler runs. It returns the rules that it
// used, also with an error.
func (s *Server) enter(ctx context.Context, n need) (*rules, error) {
	r := s.rules()
	if n == needNothing {
		return r, nil
	}
	isStranger := s.isStranger(ctx)
	if n == needAdmin || r.Enabled && n != needUser || isStranger && !r.Enabled {
		if err := s.catchUp(ctx); err != nil && n != needKnownAdmin {
			return r, err
		}
		r = s.rules()
	}
	if isStranger && !r.Enabled {
		return r, errNoCredentials
	}
	u := s.identify(ctx, r)
	if u.unknown != nil || !u.admin && n.administrative() {
		return r, u.denial()
	}
	if !r.Enabled {
		return r, nil
	}
	if token := token(ctx); token != "" {
		return r, s.access.tokens.Admit(r.State, token, time.Now(), n.administrative())
	}
	return r, nil
}

// extendToken counts a request on an open stream as a use of the stream's token, as
// etcd does. A client that only renews a lease can then reconnect with that token.
func (s *Server) extendToken(ctx context.Context) {
	if s.user(ctx).account == "" {
		return // Auth is disabled, which is faster to find out than that there is no token
	}
	if token := token(ctx); token != "" {
		s.access.tokens.Extend(token, time.Now())
	}
}

// authorized runs the handler of a unary request if the caller has permission.
func (s *Server) authorized(ctx context.Context, method string, request any, handle grpc.UnaryHandler) (response any, err error) {
	for n := needOf(method, request); ctx.Err() == nil; {
		var r *rules
		if r, err = s.enter(ctx, n); err == nil {
			response, err = handle(ctx, request)
		}
		refused := denies(err)
		if refused && r.Enabled && n == needUser { // the permission or the token may be new
			if err := s.catchUp(ctx); err != nil {
				return nil, err
			}
		}
		if s.rules() == r || !refused && !onlyReads(request) {
			return response, err
		}
		s.budget.discard(response) // the next attempt needs the memory
	}
	return nil, ctx.Err()
}

func denies(err error) bool {
	return errors.Is(err, rpctypes.ErrGRPCPermissionDenied) || errors.Is(err, rpctypes.ErrGRPCInvalidAuthToken) || errors.Is(err, rpctypes.ErrGRPCUserEmpty)
}

// onlyReads reports whether a request reads without going through the log.
func onlyReads(request any) bool {
	switch r := request.(type) {
	case *pb.TxnRequest:
		return !slices.ContainsFunc(slices.Concat(r.Success, r.Failure), func(o *pb.RequestOp) bool {
			return o.GetRequestRange() == nil && (o.GetRequestTxn() == nil || !onlyReads(o.GetRequestTxn()))
		})
	case *pb.AlarmRequest:
		return r.Action == pb.AlarmRequest_GET
	case *pb.RangeRequest, *pb.LeaseTimeToLiveRequest, *pb.LeaseLeasesRequest, *pb.MemberListRequest,
		*pb.HashRequest, *pb.HashKVRequest, *v3electionpb.LeaderRequest:
		return true
	}
	return false
}

// errRevoked has a code that makes etcd's clients open the stream again. They
// then resume the watches that are still permitted.
var errRevoked = status.Error(codes.Unavailable, "the client's permissions have changed: open the stream again")

// guard is a stream that ends as soon as its client loses any permission.
type guard struct {
	grpc.ServerStream
	server *Server
	ctx    context.Context
	cancel context.CancelCauseFunc

	mu    sync.Mutex
	rules *rules
	held  *user // under rules
}

type guardKey struct{}

// guards is the set of open streams. One goroutine checks them all when the rules
// change, so that a stream, such as that of a single renewal, needs none of its own.
type guards struct {
	mu   sync.Mutex
	open map[*guard]struct{}
}

func (all *guards) add(g *guard) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.open == nil {
		all.open = map[*guard]struct{}{}
	}
	all.open[g] = struct{}{}
}

func (all *guards) remove(g *guard) {
	all.mu.Lock()
	defer all.mu.Unlock()
	delete(all.open, g)
}

// check ends the streams whose clients have lost a permission.
func (all *guards) check() {
	// Checking tokens takes time, in which other streams must be able to begin.
	all.mu.Lock()
	open := slices.Collect(maps.Keys(all.open))
	all.mu.Unlock()
	for _, g := range open {
		g.user()
	}
}

// guarded runs the handler of a stream while the caller has permission.
func (s *Server) guarded(stream grpc.ServerStream, info *grpc.StreamServerInfo, handle func(grpc.ServerStream) error) error {
	if needOf(info.FullMethod, nil) == needNothing {
		return handle(stream)
	}
	stream, r, err := s.enterStream(stream, info)
	if errors.Is(err, io.EOF) {
		return nil
	} else if err != nil {
		return err
	}
	g := &guard{ServerStream: stream, server: s, rules: r, held: s.identify(stream.Context(), r)}
	g.ctx, g.cancel = context.WithCancelCause(context.WithValue(stream.Context(), guardKey{}, g))
	defer g.cancel(nil)
	s.access.guards.add(g)
	defer s.access.guards.remove(g)
	g.user() // the rules may have changed before the guard was added
	if err = handle(g); err != nil && errors.Is(context.Cause(g.ctx), errRevoked) {
		return errRevoked
	}
	return err
}

func (g *guard) Context() context.Context { return g.ctx }

// SendMsg checks the rules after the message's data were read, so the rules are
// at least as new as the data.
func (g *guard) SendMsg(m any) error {
	if err := g.user().unknown; err != nil {
		return err
	}
	return g.ServerStream.SendMsg(m)
}

func (g *guard) user() *user {
	g.mu.Lock()
	defer g.mu.Unlock()
	if r, old := g.server.rules(), g.held; r != g.rules && old.unknown == nil {
		u := g.server.identify(g.ServerStream.Context(), r)
		hasLostRights := old.admin && !u.admin || !u.read.include(old.read) || !u.write.include(old.write)
		isShutOut := !r.Enabled && g.server.isStranger(g.ServerStream.Context())
		if u.unknown != nil || hasLostRights || isShutOut {
			u = &user{unknown: errRevoked}
			g.cancel(errRevoked)
		}
		g.rules, g.held = r, u
	}
	return g.held
}
