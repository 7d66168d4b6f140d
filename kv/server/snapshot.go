package server

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"io"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/kv/server/internal/etcdsnapshot"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
)

const (
	blobBytes = 256 << 10
	// blobTimeout ends a backup whose client has stopped reading. It would block
	// other backups, and keep the database from freeing disk space.
	blobTimeout = time.Minute
)

var errNotCaughtUp = status.Error(codes.FailedPrecondition, "this member has reached no majority since it started, so its state may be far behind its log: "+
	"use another member or, if the majority is lost, restart with --force-new-cluster")

// Snapshot streams a snapshot in etcd's format, for one call at a time. If the
// member reaches a majority, it has every write acknowledged before the call.
func (s cluster) Snapshot(_ *pb.SnapshotRequest, stream pb.Maintenance_SnapshotServer) error {
	ctx, cancel := s.lasting(stream.Context())
	defer cancel(nil)
	if err := s.catchUpForBackup(ctx); err != nil {
		return err
	}
	if err := s.administrator(ctx); err != nil {
		return err
	}
	select {
	case s.exporting <- struct{}{}:
		defer func() { <-s.exporting }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	err := s.export(ctx, stream)
	if _, is := status.FromError(err); !is {
		err = status.Errorf(codes.Internal, "write the snapshot: %v", err)
	}
	return blame(ctx, err)
}

// catchUpForBackup settles for the local state if there is no majority. A member
// that knows a leader is only slow or behind, and fails instead.
func (s *Server) catchUpForBackup(ctx context.Context) error {
	err := s.catchUp(ctx)
	if leader, _ := s.node.Leader(); err == nil || ctx.Err() != nil || leader != 0 {
		return err
	}
	select {
	case <-s.ready:
		s.config.Node.Logger.Warn("no majority responds, so the snapshot may lack the latest writes", "revision", s.revision())
		return s.Err()
	default:
		return errNotCaughtUp
	}
}

func (s *Server) export(ctx context.Context, stream pb.Maintenance_SnapshotServer) error {
	table, store := s.freezeAll()
	defer func() { _ = store.Close() }() // it was only read
	file, err := etcdsnapshot.Export(ctx, s.config.Node.Dir, s.config.Node.Logger, table, store)
	if err != nil {
		return err
	}
	defer file.Close()
	hash := sha256.New()
	out := bufio.NewWriterSize(io.MultiWriter(hash, &blobWriter{stream, file.Size()}), blobBytes)
	if err := file.Stream(out); err != nil {
		return err
	}
	if err := out.Flush(); err != nil {
		return err
	}
	return sendBlob(stream, hash.Sum(nil), 0)
}

// freezeAll returns the metadata table and the store as of the same moment.
func (s *Server) freezeAll() (*meta.Table, etcdsnapshot.Store) {
	for {
		table := s.meta.Table()
		store := s.service.Snapshot().(etcdsnapshot.Store)
		if s.meta.Table() == table {
			return table, store
		}
		_ = store.Close() // it was not used
	}
}

// blobWriter sends the database of a snapshot.
type blobWriter struct {
	stream    pb.Maintenance_SnapshotServer
	remaining uint64
}

func (w *blobWriter) Write(b []byte) (n int, err error) {
	for blob := range slices.Chunk(b, blobBytes) {
		w.remaining -= uint64(len(blob))
		if err := sendBlob(w.stream, bytes.Clone(blob), w.remaining); err != nil {
			return n, err
		}
		n += len(blob)
	}
	return n, nil
}

func sendBlob(stream pb.Maintenance_SnapshotServer, blob []byte, remaining uint64) error {
	stalled := time.AfterFunc(blobTimeout, func() { _ = connectionOf(stream.Context()).Close() }) // Send then fails
	defer stalled.Stop()
	return stream.Send(&pb.SnapshotResponse{RemainingBytes: remaining, Blob: blob, Version: APIVersion})
}
