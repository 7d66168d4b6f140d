package server

import (
	"context"
	"fmt"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/replicated"
)

// alarmKey is the metadata key that exists while an alarm is raised.
func alarmKey(member uint64, alarm pb.AlarmType) string {
	return fmt.Sprintf("alarm/%d/%v", member, alarm)
}

// alarms returns the alarms of the current members, from the local state.
// NOSPACE is in the metadata table. CORRUPT is what the node has observed.
func (s *Server) alarms(node replicated.Status) (all []*pb.AlarmMember) {
	table := s.meta.Table()
	for _, m := range node.Members {
		if m.ID == node.ID && node.Diverged != 0 || slices.ContainsFunc(node.Replicas, func(r replicated.ReplicaStatus) bool { return r.ID == m.ID && r.Diverged != 0 }) {
			all = append(all, &pb.AlarmMember{MemberID: uint64(m.ID), Alarm: pb.AlarmType_CORRUPT})
		}
		if table.Get(alarmKey(uint64(m.ID), pb.AlarmType_NOSPACE)) != "" {
			all = append(all, &pb.AlarmMember{MemberID: uint64(m.ID), Alarm: pb.AlarmType_NOSPACE})
		}
	}
	return all
}

// raiseNoSpace records that this member has rejected a write for lack of space.
// The alarm only reports: the store accepts writes again once it has room.
func (s *Server) raiseNoSpace() {
	key := alarmKey(uint64(s.config.Node.ID), pb.AlarmType_NOSPACE)
	if s.meta.Table().Get(key) != "" || !s.raising.TryLock() {
		return
	}
	defer s.raising.Unlock()
	used, limit := s.usage()
	log := s.config.Node.Logger
	log.Error("the store is full and rejects writes: delete keys or raise its limit, then run etcdctl alarm disarm", "alarm", "NOSPACE", "bytes", used, "limit", limit)
	if err := s.updateMetadata(s.running, func(*meta.Table) (meta.Changes, error) { return meta.Changes{key: "raised"}, nil }); err != nil {
		log.Warn("cannot replicate the NOSPACE alarm", "error", err)
	}
}

func (s cluster) Alarm(ctx context.Context, r *pb.AlarmRequest) (*pb.AlarmResponse, error) {
	if r.Action != pb.AlarmRequest_GET && r.Action != pb.AlarmRequest_DEACTIVATE {
		return nil, status.Errorf(codes.Unimplemented,
			"method Alarm with action %v not implemented: only servers raise alarms; to stop writes, lower the quota or revoke write permissions", r.Action)
	}
	if err := s.catchUp(ctx); err != nil {
		return nil, err
	}
	node, err := s.node.Status()
	if err != nil {
		return nil, err
	}
	alarms := slices.DeleteFunc(s.alarms(node), func(a *pb.AlarmMember) bool {
		if r.Action == pb.AlarmRequest_GET {
			return r.Alarm != pb.AlarmType_NONE && a.Alarm != r.Alarm
		}
		return a.MemberID != r.MemberID || a.Alarm != r.Alarm
	})
	if r.Action == pb.AlarmRequest_DEACTIVATE {
		if err := s.administrator(ctx); err != nil {
			return nil, err
		}
		if r.Alarm == pb.AlarmType_CORRUPT && len(alarms) > 0 {
			return nil, status.Errorf(codes.FailedPrecondition, "the data of member %x differs from the majority's: remove the member to clear the alarm", r.MemberID)
		}
		err := s.updateMetadata(ctx, func(*meta.Table) (meta.Changes, error) { return meta.Changes{alarmKey(r.MemberID, r.Alarm): ""}, nil })
		if err != nil {
			return nil, err
		}
	}
	return &pb.AlarmResponse{Header: s.header(s.revision()), Alarms: alarms}, nil
}
