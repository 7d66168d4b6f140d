package server

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
)

// An alarm that a client has raised stops writes until it is disarmed, as in etcd.
// The server's own alarms only report, so the two kinds have separate keys.
const (
	clientAlarmPrefix = "client-alarm/"
	// clientAlarmsVersion is the application version that introduced them.
	clientAlarmsVersion = 3
	// stoppedAsCorrupt is the result of a command that a CORRUPT alarm has stopped.
	// No result of package kv is equal to it.
	stoppedAsCorrupt = "\xffcorrupt"
)

// clientAlarmKey is the metadata key that exists while a client's alarm is raised.
// As in etcd, the member need not exist: most clients send the ID 0.
func clientAlarmKey(member uint64, alarm pb.AlarmType) string {
	return fmt.Sprintf("%s%d/%d", clientAlarmPrefix, alarm, member)
}

// clientAlarms returns the alarms that clients have raised.
func clientAlarms(t *meta.Table) (all []*pb.AlarmMember) {
	for key := range t.Under(clientAlarmPrefix) {
		a := &pb.AlarmMember{}
		if _, err := fmt.Sscanf(key, "%d/%d", &a.Alarm, &a.MemberID); err == nil {
			all = append(all, a)
		}
	}
	return all
}

// clientRaised reports whether a client has raised an alarm for any member.
func clientRaised(t *meta.Table, alarm pb.AlarmType) bool {
	return hasKeyUnder(t, clientAlarmPrefix+strconv.Itoa(int(alarm))+"/")
}

func hasKeyUnder(t *meta.Table, prefix string) bool {
	for range t.Under(prefix) {
		return true
	}
	return false
}

// raiseForClient returns the alarms for the response.
func (s *Server) raiseForClient(ctx context.Context, r *pb.AlarmRequest) ([]*pb.AlarmMember, error) {
	if r.Alarm == pb.AlarmType_NONE {
		return nil, nil
	}
	// An older member would go on applying writes, and so diverge.
	err := s.updateMetadataFrom(ctx, clientAlarmsVersion, func(*meta.Table) (meta.Changes, error) {
		return meta.Changes{clientAlarmKey(r.MemberID, r.Alarm): "raised"}, nil
	})
	if err != nil {
		return nil, err
	}
	s.config.Node.Logger.Warn("a client has raised an alarm", "alarm", r.Alarm.String(), "member", fmt.Sprintf("%x", r.MemberID))
	return []*pb.AlarmMember{{MemberID: r.MemberID, Alarm: r.Alarm}}, nil
}

// stoppedByAlarm returns the result of a command of the store, if a client's alarm
// stops it. Leases can still be renewed, and still expire.
func (a withMetadata) stoppedByAlarm(command string) (result string, stopped bool) {
	table := a.meta.Table()
	if !hasKeyUnder(table, clientAlarmPrefix) {
		return "", false
	}
	c, err := kv.DecodeCommand(command)
	switch {
	case err != nil:
		return "", false // the store rejects it
	case clientRaised(table, pb.AlarmType_CORRUPT) && changesData(c.Do):
		return stoppedAsCorrupt, true
	case clientRaised(table, pb.AlarmType_NOSPACE) && needsSpace(c.Do):
		full := kv.Answer{Outcome: kv.Full}
		a.View(func(state *kv.State) { full.Revision = state.Revision() })
		return full.Encode(), true
	default:
		return "", false
	}
}

func changesData(action kv.Action) bool {
	switch a := action.(type) {
	case kv.Grant, kv.Revoke, kv.Compact:
		return true
	case *kv.Txn:
		return !a.ReadOnly()
	default:
		return false
	}
}

// needsSpace reports whether an action grants a lease, or has a put in any branch.
func needsSpace(action kv.Action) bool {
	switch a := action.(type) {
	case kv.Grant:
		return true
	case *kv.Txn:
		return slices.ContainsFunc(slices.Concat(a.Then, a.Else), func(o kv.Op) bool {
			return o.Kind == kv.KindPut || o.Txn != nil && needsSpace(o.Txn)
		})
	default:
		return false
	}
}
