package server

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/replicated"
)

// unary intercepts every unary request.
func (s *Server) unary(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	if err := cmp.Or(s.admit(ctx), respondUncompressed(ctx)); err != nil {
		return nil, err
	}
	if proto.Size(request.(proto.Message)) > s.config.MaxRequest {
		return nil, rpctypes.ErrGRPCRequestTooLarge
	}
	response, err := s.authorized(ctx, info.FullMethod, request, handle)
	return response, etcdError(err)
}

// streaming intercepts every stream.
func (s *Server) streaming(service any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
	if service == nil { // an unknown method, whose handler only says so
		return handle(service, stream)
	}
	if err := s.awaitElection(stream.Context()); err != nil {
		return err
	}
	if err := cmp.Or(s.admit(stream.Context()), respondUncompressed(stream.Context())); err != nil {
		if info.IsClientStream {
			awaitRequest(stream)
		}
		return err
	}
	return etcdError(s.guarded(stream, info, func(stream grpc.ServerStream) error { return handle(service, stream) }))
}

// awaitRequest waits up to a second for the first request of a rejected stream.
// If the stream ends before that is sent, etcd's client reports only EOF.
func awaitRequest(stream grpc.ServerStream) {
	received := make(chan struct{})
	go func() {
		defer close(received)
		_ = stream.RecvMsg(&emptypb.Empty{}) // it ends with the stream
	}()
	select {
	case <-received:
	case <-time.After(time.Second):
	}
}

// admit rejects users that the permissions file does not list, and requests that
// require a leader while there is none.
func (s *Server) admit(ctx context.Context) error {
	if p := s.config.Permissions; p != nil && p.users[commonName(ctx)] == nil {
		return rpctypes.ErrGRPCPermissionDenied
	}
	if leader, _ := s.node.Leader(); leader == 0 && requiresLeader(ctx) {
		return rpctypes.ErrGRPCNoLeader
	}
	return nil
}

// awaitElection delays a stream that requires a leader while one is being elected.
// etcd's client reopens a broken watch at once, and ends it for good on
// ErrGRPCNoLeader. A server that is starting therefore never returns that error.
func (s *Server) awaitElection(ctx context.Context) error {
	if leader, _ := s.node.Leader(); leader != 0 || !requiresLeader(ctx) {
		return nil
	}
	select {
	case <-s.ready:
		ctx, cancel := context.WithTimeout(ctx, s.config.Node.ElectionTimeout)
		defer cancel()
		_ = s.catchUp(ctx) // admit reports that there is still no leader
		return nil
	default:
		return etcdError(s.catchUp(ctx))
	}
}

func requiresLeader(ctx context.Context) bool {
	return slices.Contains(metadata.ValueFromIncomingContext(ctx, rpctypes.MetadataRequireLeaderKey), rpctypes.MetadataHasLeader)
}

// lasting returns the context for a long-lived request. It is canceled when the
// server stops, or when the leader is lost if the client requires one.
func (s *Server) lasting(ctx context.Context) (context.Context, context.CancelCauseFunc) {
	with := s.running
	if requiresLeader(ctx) {
		with = *s.led.Load()
	}
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(with, func() { cancel(context.Cause(with)) })
	return ctx, func(cause error) {
		stop()
		cancel(cause)
	}
}

// receive passes on the requests of a stream until its handler returns. The
// channel is closed if the client sends no more.
func receive[R any](ctx context.Context, fail context.CancelCauseFunc, next func() (R, error)) <-chan R {
	requests := make(chan R)
	go func() {
		for ctx.Err() == nil {
			r, err := next()
			if errors.Is(err, io.EOF) {
				close(requests)
				return
			} else if err != nil {
				fail(err)
				return
			}
			select {
			case requests <- r:
			case <-ctx.Done():
			}
		}
	}()
	return requests
}

// timeout returns how long a request waits for a majority.
func (s *Server) timeout() time.Duration { return 5*time.Second + 2*s.config.Node.ElectionTimeout }

// limited returns a context that ends after the timeout.
func (s *Server) limited(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, s.timeout(), rpctypes.ErrGRPCTimeout)
}

// blame replaces an error by the reason why ctx has ended, if it has.
func blame(ctx context.Context, err error) error {
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// do executes an action through the log, if the user has permission.
func (s *Server) do(ctx context.Context, u *user, action kv.Action) (kv.Answer, error) {
	c := kv.Command{Do: action}
	if err := c.Check(); errors.Is(err, kv.ErrTwice) {
		return kv.Answer{}, err
	} else if err != nil {
		return kv.Answer{}, status.Error(codes.InvalidArgument, err.Error())
	}
	s.metrics.pendingProposals.Add(1)
	result, err := s.submit(ctx, u, c)
	s.metrics.pendingProposals.Add(-1)
	if err != nil {
		return kv.Answer{}, err
	}
	if result == stoppedAsCorrupt {
		return kv.Answer{}, rpctypes.ErrGRPCCorrupt
	}
	a, err := kv.DecodeAnswer(result)
	if err != nil {
		return a, err
	}
	for before := s.written.Load(); before < a.Revision; before = s.written.Load() {
		s.written.CompareAndSwap(before, a.Revision)
	}
	return a, a.Err()
}

// propose returns the result of a command. If permissions change before the
// command is applied, it has no effect, and propose checks and proposes it again.
func (s *Server) propose(ctx context.Context, u *user, c kv.Command) (string, error) {
	for {
		if err := s.permit(ctx, u, c.Do); err != nil {
			return "", err
		}
		c.User, c.Seen = u.name, u.fence
		if _, revokes := c.Do.(kv.Revoke); revokes && u.admin {
			c.User = ""
		}
		command := s.encode(c)
		if len(command) > replicated.MaxCommand {
			return "", rpctypes.ErrGRPCRequestTooLarge
		}
		// A client's next read may reach any server, so it cannot rely on that read to
		// settle this write. The reads of other clients need not wait for it then.
		result, err := s.node.Do(outcome.Background(ctx), command)
		if err != nil || result != meta.Stale {
			return result, err
		}
		if err := s.catchUp(ctx); err != nil {
			return "", err
		}
		u = s.user(ctx)
	}
}

// encode returns a command for the log, with one copy of its values.
func (s *Server) encode(c kv.Command) string {
	b := make([]byte, 0, payload(c.Do)+64)
	if _, renews := c.Do.(kv.Renew); renews && s.meta.Table().Get(rulesKey) != "" {
		b = append(b, withTTLTag...)
	}
	return immutable(c.AppendTo(b))
}

// read calls f with a state that includes every write acknowledged by any
// server, or only by this server if the read is serializable. With Auth, no
// client's read is served as serializable, since it could miss a revocation.
func (s *Server) read(ctx context.Context, serializable bool, f func(*kv.State)) error {
	if _, client := grpc.Method(ctx); serializable && !(client && s.rules().Enabled) && s.current() {
		s.service.View(f)
		return s.storeErr()
	}
	if err := s.pausedForSpace(); err != nil {
		return err
	}
	ctx, cancel := s.limited(ctx)
	defer cancel()
	if err := s.node.Read(ctx, func() { s.service.View(f) }); err != nil {
		return blame(ctx, err)
	}
	return s.storeErr()
}

// current reports whether the state has all that this server has acknowledged,
// also before it was restarted.
func (s *Server) current() bool {
	select {
	case <-s.ready:
		return s.written.Load() <= s.revision()
	default:
		return false
	}
}

// revision returns the revision that this node has come to.
func (s *Server) revision() (revision uint64) {
	s.service.View(func(state *kv.State) { revision = state.Revision() })
	return revision
}

func (s *Server) header(revision uint64) *pb.ResponseHeader {
	_, term := s.node.Leader()
	return &pb.ResponseHeader{ClusterId: s.clusterID(), MemberId: uint64(s.config.Node.ID), Revision: int64(revision), RaftTerm: term}
}

// etcdErrors are the errors that etcd's clients know, by their text.
var etcdErrors = []struct{ ours, theirs error }{
	{kv.ErrCompacted, rpctypes.ErrGRPCCompacted},
	{kv.ErrFuture, rpctypes.ErrGRPCFutureRev},
	{kv.ErrNoLease, rpctypes.ErrGRPCLeaseNotFound},
	{kv.ErrLeaseExists, rpctypes.ErrGRPCLeaseExist},
	{kv.ErrFull, rpctypes.ErrGRPCNoSpace},
	{replicated.ErrLogFull, diskFull{}},
	{kv.ErrNotFound, rpctypes.ErrGRPCKeyNotFound},
	{kv.ErrTwice, rpctypes.ErrGRPCDuplicateKey},
	{kv.ErrNotOwner, rpctypes.ErrGRPCPermissionDenied},
	{kv.ErrTooLarge, status.Error(codes.InvalidArgument, kv.ErrTooLarge.Error())},
	{replicated.ErrClosed, rpctypes.ErrGRPCStopped},
	{context.Canceled, rpctypes.ErrGRPCCanceled},
	{context.DeadlineExceeded, rpctypes.ErrGRPCDeadlineExceeded},
}

// etcdError converts an error to the one that etcd's clients expect.
func etcdError(err error) error {
	if _, is := status.FromError(err); is {
		return err
	}
	for _, e := range etcdErrors {
		if errors.Is(err, e.ours) {
			return e.theirs
		}
	}
	return status.Error(codes.Unavailable, err.Error()) // the node has failed, and others may not have
}
