package server

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// These tests belong to the table in internal/selftest/remedies. They follow the advice
// that the processes of cmd/tenet-kv do not show, or cannot be made to give.

func TestTheRemedyForAFullStore(t *testing.T) {
	config := Config{Memory: kv.Limits{Total: 30_000, History: 30_000}}
	simulate(t, config, func(t *testing.T, c *three) {
		ctx, conn, value := t.Context(), c.dial(c.follower), strings.Repeat("x", 10_000)
		for range 10 {
			must(conn.Put(ctx, "a", value))
			require.Empty(t, problemsOf(c.leader), "history gives way to writes")
		}
		must(conn.Put(ctx, "b", value))
		require.ErrorIs(t, failure(conn.Put(ctx, "c", value)), rpctypes.ErrNoSpace)
		for _, s := range c.servers {
			require.NoError(t, s.Ready(ctx))
			require.Contains(t, problemsOf(s), "has rejected a write because the store is full: delete keys or raise its limit")
		}

		must(conn.Delete(ctx, "a"))
		must(conn.AlarmDisarm(ctx, &clientv3.AlarmMember{}))
		must(conn.Put(ctx, "c", value))
		c.checkArrival(config, "b", "c")
	})
}

func TestTheRemedyForACorruptMember(t *testing.T) {
	t.Run("followed", func(t *testing.T) {
		simulate(t, Config{}, func(t *testing.T, c *three) {
			ctx, conn, corrupt := t.Context(), c.dial(c.leader), c.follower
			time.Sleep(5 * time.Second) // virtual, until the follower is idle
			corrupt.service.Apply(0, kv.Command{Do: &kv.Txn{Then: []kv.Op{kv.Put("a", "only here")}}}.Encode())
			must(conn.Put(ctx, "b", ""))
			<-corrupt.Done()
			c.failed = corrupt
			time.Sleep(5 * time.Second)
			require.ErrorContains(t, failure(conn.AlarmDisarm(ctx, &clientv3.AlarmMember{})), "remove the member to clear the alarm")

			must(conn.MemberRemove(ctx, uint64(corrupt.config.Node.ID)))
			c.servers = slices.DeleteFunc(c.servers, func(s *Server) bool { return s == corrupt })
			c.checkArrival(Config{}, "b")
		})
	})
	// A client has raised the same alarm for a correct member.
	t.Run("harmless", func(t *testing.T) {
		simulate(t, Config{}, func(t *testing.T, c *three) {
			ctx, conn := t.Context(), c.dial(c.leader)
			must(conn.Put(ctx, "b", ""))
			must(pb.NewMaintenanceClient(conn.ActiveConnection()).Alarm(ctx, &pb.AlarmRequest{
				Action: pb.AlarmRequest_ACTIVATE, Alarm: pb.AlarmType_CORRUPT, MemberID: uint64(c.follower.config.Node.ID),
			}))
			require.Len(t, must(conn.AlarmDisarm(ctx, &clientv3.AlarmMember{})).Alarms, 1)
			c.checkArrival(Config{}, "b")
		})
	})
}

// checkArrival requires that the servers accept writes, and report no problem. They, a
// restarted one and a new one must have exactly the given keys, beside those writes.
func (c *three) checkArrival(config Config, keys ...string) {
	ctx := c.t.Context()
	check := func() {
		time.Sleep(time.Minute) // virtual
		for _, s := range c.servers {
			keys = append(keys, fmt.Sprint("write", len(keys)))
			must(c.dial(s).Put(ctx, keys[len(keys)-1], ""))
		}
		for _, s := range c.servers {
			conn := c.dial(s)
			var found []string
			for _, pair := range must(conn.Get(ctx, "", clientv3.WithPrefix())).Kvs {
				found = append(found, string(pair.Key))
			}
			require.ElementsMatch(c.t, keys, found)
			require.Empty(c.t, must(conn.AlarmList(ctx)).Alarms)
			require.Empty(c.t, problemsOf(s))
		}
	}
	check()

	old := c.servers[0]
	require.NoError(c.t, old.Shutdown(ctx))
	again := old.config
	again.Node.Folder = c.disks[hostOf(old)].Folder()
	again.Node.Network = c.net.Host(hostOf(old))
	again.Listener = must(c.net.Host(hostOf(old)).Listen(":2379"))
	restarted := must(Start(ctx, again))
	c.t.Cleanup(func() { require.NoError(c.t, restarted.Wait(ctx)) })
	c.servers[0] = restarted
	check()

	id := must(c.dial(restarted).MemberAdd(ctx, []string{"http://node4:2380"})).Member.ID
	config.Node.Join = true
	config.Node.Peers = replicated.Peers{again.Node.ID: hostOf(old) + ":2380", machine.NodeID(id): "node4:2380"}
	config.ClientURLs = []string{"http://node4:2379"}
	config.Listen = "node4:2379"
	c.net.Name("node4", fmt.Sprint("node", id)) // add names the host after the ID
	c.add(id, config)
	check()
}
