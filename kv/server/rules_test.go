package server

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
)

func TestRulesApplyToAllMembersAndSnapshots(t *testing.T) {
	simulate(t, Config{EtcdSizes: true, Memory: kv.Limits{Total: 1000, History: 1000}}, func(t *testing.T, c *three) {
		time.Sleep(10 * time.Second)
		conn, ctx := c.dial(c.follower), t.Context()
		for i := range 10 {
			must(conn.Put(ctx, fmt.Sprint(i), "v"))
		}
		require.ErrorIs(t, failure(conn.Put(ctx, "large", strings.Repeat("v", 700))), rpctypes.ErrNoSpace)
		for _, s := range c.servers {
			require.Len(t, must(c.dial(s).Get(ctx, "0", clientv3.WithRev(2))).Kvs, 1)
		}

		var snapshot bytes.Buffer
		must(withMetadata{c.leader.service, c.leader.meta}.Snapshot().WriteTo(&snapshot))
		restored := withMetadata{client.NewService(), meta.NewReplica()}
		require.NoError(t, restored.Restore(&snapshot))
		restored.View(func(state *kv.State) { require.EqualValues(t, 10*(32+2), state.Usage().Total) })
	})
}
