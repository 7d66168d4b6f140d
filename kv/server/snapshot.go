package server

import (
	"context"
	"io"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/kv/server/internal/etcdsnapshot"
)

// Snapshot sends a snapshot in etcd's format, with every write acknowledged
// before the call. It builds the file in the data directory first, so a server
// serves one call at a time.
func (s cluster) Snapshot(_ *pb.SnapshotRequest, stream pb.Maintenance_SnapshotServer) error {
	ctx, cancel := s.lasting(stream.Context())
	defer cancel(nil)
	if err := s.administrator(ctx); err != nil {
		return err
	}
	if err := s.catchUp(ctx); err != nil { // Backup would wait for a leader without a timeout
		return err
	}
	select {
	case s.exporting <- struct{}{}:
		defer func() { <-s.exporting }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	file, err := etcdsnapshot.Export(ctx, s.config.Node.Dir, s.config.Node.Logger, func(w io.Writer) error { return s.node.Backup(ctx, w) })
	if ctx.Err() != nil && err != nil {
		return context.Cause(ctx)
	} else if err != nil {
		return status.Errorf(codes.Internal, "build the snapshot: %v", err)
	}
	defer file.Close()
	for left := file.Database.Size(); left > 0; {
		blob := make([]byte, min(left, 256<<10))
		if _, err := io.ReadFull(file.Database, blob); err != nil {
			return status.Errorf(codes.Internal, "read the snapshot: %v", err)
		}
		left -= int64(len(blob))
		if err := stream.Send(&pb.SnapshotResponse{RemainingBytes: uint64(left), Blob: blob, Version: APIVersion}); err != nil {
			return err
		}
	}
	return stream.Send(&pb.SnapshotResponse{Blob: file.Sum, Version: APIVersion})
}
