package server

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

func raise(t *testing.T, conn *clientv3.Client, alarm pb.AlarmType) error {
	request := &pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, Alarm: alarm}
	return failure(pb.NewMaintenanceClient(conn.ActiveConnection()).Alarm(t.Context(), request))
}

// The tests of bench/kv compare the effect on each call with etcd's.
func TestAClientsAlarmStopsWritesAtAllMembers(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		ctx, conn, other := t.Context(), c.dial(c.leader), c.dial(c.follower)
		put := kv.Txn{Then: []kv.Op{kv.Nested(kv.Txn{Then: []kv.Op{kv.Put("a", "")}})}}
		for alarm, want := range map[pb.AlarmType]error{pb.AlarmType_NOSPACE: rpctypes.ErrNoSpace, pb.AlarmType_CORRUPT: rpctypes.ErrCorrupt} {
			revision := must(other.Put(ctx, "a", "")).Header.Revision
			require.NoError(t, raise(t, conn, alarm))
			require.ErrorIs(t, failure(other.Put(ctx, "a", "")), want)
			require.Error(t, failure(c.follower.store.Txn(ctx, put)), "as package kv/client writes")
			require.Equal(t, revision, must(other.Get(ctx, "a")).Header.Revision)
			require.Contains(t, problemsOf(c.follower), "a client has raised the alarm "+alarm.String())
			require.Len(t, must(other.AlarmDisarm(ctx, &clientv3.AlarmMember{})).Alarms, 1, "no member has added its own")
		}
		must(other.Put(ctx, "a", ""))
		require.Empty(t, problemsOf(c.follower))
	})
}

// withoutClientAlarms announces the version of release 234cdcbd.
type withoutClientAlarms struct{ rsm.StateMachine }

func (withoutClientAlarms) ApplicationVersion() uint64 { return rulesVersion }

func TestAClientsAlarmNeedsAllMembersToKnowIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, config := unstarted(t, Config{})
		ctx, conn := t.Context(), c.dial(c.add(1, config), c.add(2, config))
		old := must(replicated.Start(ctx, withoutClientAlarms{withMetadata{client.NewService(), meta.NewReplica()}}, replicated.Config{
			ID: 3, Peers: config.Node.Peers, Folder: disktest.New(3).Folder(), Network: c.net.Host("node3"), SegmentBytes: 1 << 20,
		}))
		defer func() { require.NoError(t, old.Close(ctx)) }()
		must(conn.RoleAdd(ctx, "other changes still work"))
		err := raise(t, conn, pb.AlarmType_NOSPACE)
		require.Equal(t, codes.FailedPrecondition, status.Code(err))
		require.ErrorContains(t, err, "node 3 runs version 2")
		must(conn.Put(ctx, "a", ""))
	})
}
