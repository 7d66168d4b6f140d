//go:build extended

package cluster

import (
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/selftest/testca"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

func TestANodeWithACorruptDiskIsReplaced(t *testing.T) {
	for _, change := range []func(*Config){small, func(c *Config) { small(c); placed(c) }} {
		simulate(t, 2, change, func(t *testing.T, w *world) {
			ctx, c := within(t, time.Hour), w.client(nil, 3)
			for _, level := range []kv.Consistency{kv.Strong, kv.Causal, kv.Eventual} {
				_, err := kv.In[int](c, "", level).Put(ctx, "k", 7)
				require.NoError(t, err)
			}
			time.Sleep(2 * time.Second)
			w.crash(3)
			require.ErrorContains(t, replicated.Repair(w.config(3).Config), "replace it in each service")
			w.start(4)
			members, err := c.Members(ctx) // the client leaves the dead node
			require.NoError(t, err)
			require.Equal(t, memberList(1, 2, 3), members)
			require.NoError(t, c.Change(ctx, memberList(1, 2, 4)...))
			w.crash(1)
			for _, level := range []kv.Consistency{kv.Strong, kv.Causal, kv.Eventual} {
				e, err := kv.In[int](w.at(4), "", level).Get(ctx, "k")
				require.NoError(t, err)
				require.Equal(t, 7, e.Value)
			}
		})
	}
}

func TestOnlyAdministratorsOperateAStore(t *testing.T) {
	issue := testca.New(t)
	simulate(t, 4, func(c *Config) { small(c); placed(c); c.TLS = issue("tenet/node/"+name(c.ID)[4:], true) }, func(t *testing.T, w *world) {
		ctx, user, admin := within(t, time.Hour), w.client(issue("tenet/client", true), 1), w.client(issue("tenet/admin", true), 1)
		for _, level := range []kv.Consistency{kv.Strong, kv.Causal, kv.Eventual} {
			_, err := kv.In[int](user, "", level).Put(ctx, "k", 7)
			require.NoError(t, err)
		}
		for _, call := range []func(*Client) error{
			func(c *Client) error { return c.Split(ctx, "m") },
			func(c *Client) error { return c.Move(ctx, "m", 1, 2, 3) },
			func(c *Client) error { return c.Merge(ctx, "m") },
			func(c *Client) error { return c.Change(ctx, memberList(1, 2, 3)...) },
			func(c *Client) error { _, err := c.Backup(ctx, io.Discard); return err },
		} {
			require.ErrorContains(t, call(user), "admin")
			require.NoError(t, call(admin))
		}
		_, err := Dial(ctx, []string{address(1)}, replicated.ClientConfig{Network: w.net.Host("client"), TLS: issue("", true)})
		require.ErrorIs(t, err, transport.WrongRole)
	})
}
