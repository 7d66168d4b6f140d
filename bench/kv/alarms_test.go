package main

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

func TestAlarmsOfClientsWorkAsInEtcd(t *testing.T) {
	fromEtcd, fromOurs := compare(t, settings{members: 1}, func(t *testing.T, r *rival) map[string]string {
		seen := map[string]string{}
		for _, kind := range []pb.AlarmType{pb.AlarmType_NONE, pb.AlarmType_NOSPACE, pb.AlarmType_CORRUPT} {
			for i, action := range []pb.AlarmRequest_AlarmAction{pb.AlarmRequest_ACTIVATE, pb.AlarmRequest_ACTIVATE, pb.AlarmRequest_DEACTIVATE, pb.AlarmRequest_DEACTIVATE} {
				step := fmt.Sprintf("%v, step %d, %v", kind, i, action)
				seen[step] = r.alarm(t, &pb.AlarmRequest{Action: action, Alarm: kind})
				for call, result := range r.tryWrites(t) {
					seen[step+": "+call] = result
				}
				seen[step+": list"] = r.alarm(t, &pb.AlarmRequest{})
			}
		}
		return seen
	})
	require.Contains(t, fromEtcd["NOSPACE, step 0, ACTIVATE: put"], "space exceeded")
	require.Equal(t, fromEtcd, fromOurs)
}

func (r *rival) alarm(t *testing.T, request *pb.AlarmRequest) (listed string) {
	for _, a := range must(pb.NewMaintenanceClient(r.ActiveConnection()).Alarm(t.Context(), request)).Alarms {
		listed += fmt.Sprintf("%v of %x; ", a.Alarm, a.MemberID)
	}
	return listed
}

// tryWrites returns the errors of the calls that an alarm may stop, and of some others.
func (r *rival) tryWrites(t *testing.T) map[string]string {
	ctx, seen := t.Context(), map[string]string{}
	note := func(call string) func(any, error) {
		return func(_ any, err error) { seen[call] = fmt.Sprint(err) }
	}
	note("put")(r.Put(ctx, "a", "1"))
	note("get")(r.Get(ctx, "a"))
	note("put in the other branch")(r.Txn(ctx).Else(clientv3.OpPut("a", "2")).Commit())
	note("transaction that reads")(r.Txn(ctx).Then(clientv3.OpGet("a")).Commit())
	note("transaction that deletes")(r.Txn(ctx).Then(clientv3.OpDelete("b")).Commit())
	note("delete")(r.Delete(ctx, "b"))
	note("compact")(r.Compact(ctx, 1000))
	note("grant")(r.Grant(ctx, 600))
	note("renew")(r.KeepAliveOnce(ctx, 1))
	note("revoke")(r.Revoke(ctx, 1))
	for _, path := range []string{"/health", "/readyz", "/livez"} {
		request := must(http.NewRequestWithContext(ctx, http.MethodGet, "http://"+r.address+path, nil))
		request.Close = true
		response := must(http.DefaultClient.Do(request))
		require.NoError(t, response.Body.Close())
		seen[path] = response.Status
	}
	return seen
}
