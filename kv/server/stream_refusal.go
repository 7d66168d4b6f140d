package server

import (
	"context"
	"errors"
	"io"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
)

// etcd checks the caller of a watch or keep-alive stream for each request, and not
// when the stream opens. Clients depend on the form of the refusal. jetcd logs in
// again if a watcher is canceled for an invalid token, but closes the watch for
// good if the stream fails with the same error.

// refusesCaller reports whether an error of enter is about who the caller is.
func refusesCaller(err error) bool {
	return denies(err) || errors.Is(err, rpctypes.ErrGRPCAuthOldRevision)
}

// enterStream is enter for a stream. If the caller of a watch or keep-alive stream
// is refused, it checks again for each request. The handler must use the stream that
// is returned.
func (s *Server) enterStream(stream grpc.ServerStream, info *grpc.StreamServerInfo) (grpc.ServerStream, *rules, error) {
	r, err := s.enter(stream.Context(), needOf(info.FullMethod, nil))
	switch {
	case refusesCaller(err) && info.FullMethod == pb.Watch_Watch_FullMethodName:
		return s.refuseWatchers(stream)
	case refusesCaller(err) && info.FullMethod == pb.Lease_LeaseKeepAlive_FullMethodName:
		return s.enterAtFirstRenewal(stream)
	case err != nil && info.IsClientStream:
		awaitRequest(stream)
	}
	return stream, r, err
}

// refuseWatchers cancels each new watcher until the caller passes the check, which
// can happen if Auth is disabled or the user of a certificate is added.
func (s *Server) refuseWatchers(stream grpc.ServerStream) (grpc.ServerStream, *rules, error) {
	ctx, cancel := s.lasting(stream.Context())
	defer cancel(nil)
	for {
		request := &pb.WatchRequest{}
		err := receiveOne(ctx, stream, request)
		if errors.Is(err, io.EOF) { // the client still listens
			<-ctx.Done()
			err = context.Cause(ctx)
		}
		if err != nil {
			return nil, nil, err
		}
		create := request.GetCreateRequest()
		if create == nil {
			continue // there is no watcher to cancel, or to report the progress of
		}
		r, refusal := s.enter(ctx, needLatestUser)
		if !refusesCaller(refusal) {
			return &replayed{stream, request}, r, refusal
		}
		if create.StartRevision < 0 { // etcd checks that first
			refusal = rpctypes.ErrCompacted
		}
		if err := stream.SendMsg(s.refusedWatcher(refusal.Error())); err != nil {
			return nil, nil, err
		}
	}
}

// refusedWatcher is the response to a request for a watcher that is not created.
func (s *Server) refusedWatcher(reason string) *pb.WatchResponse {
	return &pb.WatchResponse{Header: s.header(s.revision()), WatchId: noWatcher, Created: true, Canceled: true, CancelReason: reason}
}

// enterAtFirstRenewal keeps an idle stream open. It returns io.EOF if the client
// closes the stream without a request.
func (s *Server) enterAtFirstRenewal(stream grpc.ServerStream) (grpc.ServerStream, *rules, error) {
	ctx, cancel := s.lasting(stream.Context())
	defer cancel(nil)
	request := &pb.LeaseKeepAliveRequest{}
	if err := receiveOne(ctx, stream, request); err != nil {
		return nil, nil, err
	}
	r, err := s.enter(ctx, needLatestUser)
	return &replayed{stream, request}, r, err
}

// receiveOne is RecvMsg with a context. After an error, the caller must end the
// stream, and must not use the request.
func receiveOne(ctx context.Context, stream grpc.ServerStream, request proto.Message) error {
	received := make(chan error, 1)
	go func() { received <- stream.RecvMsg(request) }() // it ends with the stream
	select {
	case err := <-received:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// replayed is a stream whose next request has been received already.
type replayed struct {
	grpc.ServerStream
	next proto.Message // nil once it has been returned
}

func (r *replayed) RecvMsg(m any) error {
	if r.next == nil {
		return r.ServerStream.RecvMsg(m)
	}
	proto.Merge(m.(proto.Message), r.next)
	r.next = nil
	return nil
}
