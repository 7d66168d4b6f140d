package server

import (
	"cmp"
	"context"
	"hash"
	"hash/crc32"
	"io"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/tenet-go/tenet/internal/kvsnapshot"
	"github.com/tenet-go/tenet/kv"
)

// Digest implements rsm.Digester. Both stores write the same snapshot.
func (a withMetadata) Digest() io.WriterTo { return a.Snapshot() }

// Defragment returns the disk space that compactions have freed on this member.
// The store in memory has nothing to return.
func (s cluster) Defragment(ctx context.Context, _ *pb.DefragmentRequest) (*pb.DefragmentResponse, error) {
	if err := s.administrator(ctx); err != nil {
		return nil, err
	}
	ctx, cancel := s.lasting(ctx)
	defer cancel(nil)
	if s.disk != nil {
		if err := s.disk.db.Defragment(ctx); err != nil {
			return nil, blame(ctx, err)
		}
	}
	return &pb.DefragmentResponse{Header: s.header(s.revision())}, nil
}

// Hash hashes this member's keys, history, leases and limits.
func (s cluster) Hash(ctx context.Context, _ *pb.HashRequest) (*pb.HashResponse, error) {
	h := &hasher{whole: true}
	if err := s.hash(ctx, h); err != nil {
		return nil, err
	}
	return &pb.HashResponse{Header: s.header(h.head.Revision), Hash: h.sum.Sum32()}, nil
}

// HashKV hashes the versions up to a revision that have not been compacted.
// Members with the same compacted revision return the same hash.
func (s cluster) HashKV(ctx context.Context, r *pb.HashKVRequest) (*pb.HashKVResponse, error) {
	h := &hasher{revision: natural(r.Revision)}
	if err := s.hash(ctx, h); err != nil {
		return nil, err
	}
	compacted := cmp.Or(int64(h.head.Compacted), -1) // as in etcd
	return &pb.HashKVResponse{Header: s.header(h.head.Revision), Hash: h.sum.Sum32(), CompactRevision: compacted, HashRevision: int64(h.revision)}, nil
}

// hash passes a snapshot of the local state to h.
func (s *Server) hash(ctx context.Context, h *hasher) error {
	if err := s.administrator(ctx); err != nil {
		return err
	}
	ctx, cancel := s.lasting(ctx)
	defer cancel(nil)
	if h.revision > s.revision() { // another member may have it already
		if err := s.catchUp(ctx); err != nil {
			return err
		}
	}
	snapshot := s.service.Snapshot()
	defer func() { _ = snapshot.(io.Closer).Close() }() // it was only read
	h.ctx, h.sum = ctx, crc32.New(crc32.MakeTable(crc32.Castagnoli))
	h.out = kvsnapshot.NewWriter(h.sum)
	if err := snapshot.(kvsnapshot.Source).Send(h); err != nil {
		return err
	}
	_, err := h.out.Finish()
	return err
}

// hasher is a kvsnapshot.Sink that hashes the pairs up to a revision, and the
// other records only if whole is set.
type hasher struct {
	ctx      context.Context
	whole    bool
	revision uint64
	head     kvsnapshot.Header
	out      *kvsnapshot.Writer
	sum      hash.Hash32
}

func (h *hasher) Header(head kvsnapshot.Header) error {
	h.head, h.revision = head, cmp.Or(h.revision, head.Revision)
	switch {
	case h.revision > head.Revision:
		return kv.ErrFuture
	case h.revision < head.Compacted:
		return kv.ErrCompacted
	case !h.whole:
		head = kvsnapshot.Header{}
	}
	return h.out.Header(head)
}

func (h *hasher) Lease(l kvsnapshot.Lease) error {
	if !h.whole {
		return nil
	}
	return h.out.Lease(l)
}

func (h *hasher) Base(p kvsnapshot.Pair) error { return cmp.Or(context.Cause(h.ctx), h.out.Base(p)) }

func (h *hasher) Change(p kvsnapshot.Pair) error {
	if err := context.Cause(h.ctx); err != nil || p.ModRevision > h.revision {
		return err
	}
	return h.out.Change(p)
}
