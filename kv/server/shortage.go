package server

import (
	"context"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

// This file has what a server does while disks or file descriptors are short.

// diskFull is the error of a write that was refused for a shortage. A client gets etcd's
// error for an exceeded quota, which it knows by its text, and takes as definite. Within
// the server, it does not match that error, and so raises no alarm.
type diskFull struct{}

func (diskFull) Error() string              { return rpctypes.ErrGRPCNoSpace.Error() }
func (diskFull) GRPCStatus() *status.Status { return status.Convert(rpctypes.ErrGRPCNoSpace) }

// lacksRoom reports whether a write may be refused for a shortage on any member.
func (s *Server) lacksRoom() bool { return s.node.LacksRoom(private.Key{}) }

// fullDisk returns the shortage for which this member stores no new writes, or "".
func (s *Server) fullDisk(node replicated.Status) string {
	if node.Log.Full {
		return shortage.Describe(node.Log.Problem, node.Log.Remedy, true)
	}
	if s.disk == nil || s.disk.db.Full() == nil {
		return ""
	}
	if problem := s.disk.db.Problem(); problem != nil {
		return problem.Error()
	}
	return ""
}

// pausedForSpace returns an error if a linearizable read would wait for the end of a
// shortage. With its code, etcd's client repeats the read at another member.
func (s *Server) pausedForSpace() error {
	if s.disk == nil {
		return nil
	}
	cause := s.disk.db.Paused()
	if cause == nil {
		return nil
	}
	return status.Errorf(codes.Unavailable, "this member is behind, because its store cannot write: %v; use another member", cause)
}

// mayKeepLimits reports whether a starting server need not write its limits. It would
// otherwise not become ready for reads before a shortage ends.
func (s *Server) mayKeepLimits(want kv.Limits) bool {
	var current kv.Limits
	s.service.View(func(state *kv.State) { current = state.Limits() })
	return current == want
}

// closeNode closes the node, which may wait for a store that waits for space.
func (s *Server) closeNode(ctx context.Context) error {
	if s.disk != nil {
		// The store fails then, so the node first gets the time to transfer leadership.
		timer := time.AfterFunc(2*s.config.Node.ElectionTimeout, s.disk.db.StopWaiting)
		defer timer.Stop()
	}
	return s.node.Close(ctx)
}
