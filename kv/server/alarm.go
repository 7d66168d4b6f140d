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

// alarms returns the alarms of members and of clients, from the local state.
func (s *Server) alarms(node replicated.Status) []*pb.AlarmMember {
	own := s.ownAlarms(node)
	others := slices.DeleteFunc(clientAlarms(s.meta.Table()), func(a *pb.AlarmMember) bool { return hasAlarm(own, a) })
	return append(own, others...)
}

// ownAlarms returns the alarms that the current members have raised.
// NOSPACE is in the metadata table. CORRUPT is what the node has observed.
func (s *Server) ownAlarms(node replicated.Status) (all []*pb.AlarmMember) {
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
	if s.meta.Table().Get(key) != "" || clientRaised(s.meta.Table(), pb.AlarmType_NOSPACE) || !s.raising.TryLock() {
		return
	}
	defer s.raising.Unlock()
	// A client's alarm has the same error, and this member may not have applied it yet.
	if s.catchUp(s.running) == nil && clientRaised(s.meta.Table(), pb.AlarmType_NOSPACE) {
		return
	}
	used, limit := s.usage()
	log := s.config.Node.Logger
	log.Error("the store is full and rejects writes: delete keys or raise its limit, then run etcdctl alarm disarm", "alarm", "NOSPACE", "bytes", used, "limit", limit)
	if err := s.updateMetadata(s.running, func(*meta.Table) (meta.Changes, error) { return meta.Changes{key: "raised"}, nil }); err != nil {
		log.Warn("cannot replicate the NOSPACE alarm", "error", err)
	}
}

func (s cluster) Alarm(ctx context.Context, r *pb.AlarmRequest) (*pb.AlarmResponse, error) {
	if err := s.catchUp(ctx); err != nil {
		return nil, err
	}
	if r.Action != pb.AlarmRequest_GET {
		if err := s.administrator(ctx); err != nil {
			return nil, err
		}
	}
	node, err := s.node.Status()
	if err != nil {
		return nil, err
	}
	var alarms []*pb.AlarmMember
	switch r.Action {
	case pb.AlarmRequest_GET:
		alarms = slices.DeleteFunc(s.alarms(node), func(a *pb.AlarmMember) bool { return r.Alarm != pb.AlarmType_NONE && a.Alarm != r.Alarm })
	case pb.AlarmRequest_ACTIVATE:
		alarms, err = s.raiseForClient(ctx, r)
	case pb.AlarmRequest_DEACTIVATE:
		alarms, err = s.disarm(ctx, node, r)
	default:
		err = status.Errorf(codes.Unimplemented, "method Alarm with action %v not implemented: use GET, ACTIVATE or DEACTIVATE", r.Action)
	}
	if err != nil {
		return nil, err
	}
	return &pb.AlarmResponse{Header: s.header(s.revision()), Alarms: alarms}, nil
}

// disarm clears an alarm, whoever has raised it. It returns the alarm if it was raised.
func (s *Server) disarm(ctx context.Context, node replicated.Status, r *pb.AlarmRequest) ([]*pb.AlarmMember, error) {
	alarm := &pb.AlarmMember{MemberID: r.MemberID, Alarm: r.Alarm}
	raised := hasAlarm(s.alarms(node), alarm)
	err := s.updateMetadata(ctx, func(*meta.Table) (meta.Changes, error) {
		return meta.Changes{alarmKey(r.MemberID, r.Alarm): "", clientAlarmKey(r.MemberID, r.Alarm): ""}, nil
	})
	switch {
	case err != nil || !raised:
		return nil, err
	case r.Alarm == pb.AlarmType_CORRUPT && hasAlarm(s.ownAlarms(node), alarm):
		return nil, status.Errorf(codes.FailedPrecondition, "the data of member %x differs from the majority's: remove the member to clear the alarm", r.MemberID)
	default:
		return []*pb.AlarmMember{alarm}, nil
	}
}

func hasAlarm(all []*pb.AlarmMember, alarm *pb.AlarmMember) bool {
	return slices.ContainsFunc(all, func(a *pb.AlarmMember) bool { return a.MemberID == alarm.MemberID && a.Alarm == alarm.Alarm })
}
