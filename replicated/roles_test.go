package replicated_test

import (
	"context"
	"flag"
	"fmt"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/internal/selftest/testca"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// actions are all that can be done at a node's port. Each succeeds at node 1 of a
// cluster of one, in this order.
func (s sums) actions(ctx context.Context, as *replicated.TLS) (names []string, do map[string]func() error) {
	config, do := s.client(), map[string]func() error{}
	config.TLS = as
	add := func(name string, f func() error) { names, do[name] = append(names, name), f }
	dialed := func(name string, f func(*replicated.Client) error) {
		add(name, func() error {
			c, err := replicated.Dial(ctx, []string{"host1:1"}, config)
			if err != nil {
				return err
			}
			defer func() { _ = c.Close() }() // the result is that of the call
			return f(c)
		})
	}
	add("status", func() error { return second(replicated.FetchStatus(ctx, "host1:1", config)) })
	dialed("command", func(c *replicated.Client) error { return second(c.Do(ctx, "1")) })
	dialed("members", func(c *replicated.Client) error { return second(c.Members(ctx)) })
	add("backup", func() error { return second(replicated.FetchBackup(ctx, "host1:1", config, io.Discard)) })
	dialed("compact", func(c *replicated.Client) error { return second(c.Compact(ctx)) })
	dialed("add", func(c *replicated.Client) error {
		return c.Add(ctx, replicated.Member{ID: 3, Kind: replicated.Learner, Address: "host3:1"})
	})
	dialed("remove", func(c *replicated.Client) error { return c.Remove(ctx, 3) })
	dialed("promote", func(c *replicated.Client) error { return c.Promote(ctx, 1) })
	dialed("change", func(c *replicated.Client) error {
		return c.Change(ctx, replicated.Member{ID: 1, Kind: replicated.Voter})
	})
	dialed("transfer", func(c *replicated.Client) error { return c.Transfer(ctx, 1) })
	add("join", func() error {
		c := s.config(2, 1, 2)
		c.Join, c.TLS = true, as
		server, err := replicated.Open(c)
		if err != nil {
			return err
		}
		return server.Close()
	})
	return names, do
}

func second[T any](_ T, err error) error { return err }

func TestWhatEachRoleMayDo(t *testing.T) {
	client := []string{"status", "command", "members"}
	admin := slices.Concat(client, []string{"backup", "compact", "add", "remove", "promote", "change", "transfer"})
	for _, test := range []struct {
		role  string
		roles bool
		may   []string
	}{
		{"sums/client", true, client},
		{"sums/admin", true, admin},
		{"sums/node/2", true, slices.Concat(client, []string{"compact", "join"})},
		{"other/admin", true, nil},
		{"", true, nil},
		{"", false, slices.Concat(admin, []string{"join"})},
	} {
		t.Run(fmt.Sprintf("%q with roles %v", test.role, test.roles), func(t *testing.T) {
			inBubble(t, func(t *testing.T, s sums) {
				issue, c := testca.New(t), s.config(1, 1)
				c.TLS = issue("sums/node/1", test.roles)
				n := s.start(c)
				defer func() { require.NoError(t, n.Close(t.Context())) }()
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				names, do := s.actions(ctx, issue(test.role, false))
				for _, name := range names {
					if err := do[name](); slices.Contains(test.may, name) {
						require.NoError(t, err, name)
					} else {
						require.ErrorContains(t, err, transport.WrongRole.Error(), name)
						require.Len(t, n.Members(), 1, name)
					}
					require.NoError(t, ctx.Err(), "%s is not retried until the timeout", name)
				}
			})
		})
	}
}

// The procedure of docs/operate/certificates.md, followed by changes of the members.
func TestAHandlerChecksTheRoleOfItsCaller(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		issue, c := testca.New(t), s.config(1, 1)
		c.TLS = issue("sums/node/1", true)
		server, err := replicated.Open(c)
		require.NoError(t, err)
		defer func() { require.NoError(t, server.Close()) }()
		defer rpc.Serve(server.Host(), "roles", func(ctx context.Context, _ []byte) ([]byte, error) {
			return fmt.Append(nil, rpc.RequireNode(ctx) == nil, rpc.RequireAdmin(ctx) == nil), nil
		}).Close()
		for role, want := range map[string]string{"node/2": "true false", "admin": "false true", "client": "false false"} {
			client := rpc.NewClient(rpc.Config{Cluster: "sums", Kind: "roles", TLS: issue("sums/"+role, true), Network: s.client().Network})
			got, err := client.Call(t.Context(), "host1:1", nil)
			client.Close()
			require.NoError(t, err)
			require.Equal(t, want, string(got), role)
		}
	})
}

func TestSwitchARunningClusterToRoles(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		issue := testca.New(t)
		configs, nodes := map[machine.NodeID]replicated.Config{}, map[machine.NodeID]*replicated.Node{}
		start := func(c replicated.Config, roles bool) {
			c.TLS = issue(fmt.Sprintf("sums/node/%d", uint32(c.ID)), roles)
			configs[c.ID], nodes[c.ID] = c, s.start(c)
		}
		defer func() {
			for _, n := range nodes {
				require.NoError(t, n.Close(t.Context()))
			}
		}()
		first := []machine.NodeID{1, 2, 3}
		for _, id := range first {
			start(s.config(id, first...), false)
		}
		for i, id := range first {
			require.NoError(t, nodes[id].Close(t.Context()))
			start(configs[id], true)
			s.add(nodes[id], "1", fmt.Sprint(i+1))
		}

		c := s.config(4, 1, 4)
		c.Join = true
		start(c, true)
		config := s.client()
		config.TLS = issue("sums/admin", true)
		admin, err := replicated.Dial(t.Context(), []string{"host1:1"}, config)
		require.NoError(t, err)
		defer func() { require.NoError(t, admin.Close()) }()
		// The leader fetches the status of a new witness with its own certificate.
		require.NoError(t, admin.Add(t.Context(), replicated.Member{ID: 4, Kind: replicated.Witness, Address: "host4:1"}))
		for _, id := range first { // a program may change the members at its own node
			require.NoError(t, nodes[id].Transfer(t.Context(), 1))
		}
	})
}

func TestRolesFlag(t *testing.T) {
	parse := func(args ...string) *replicated.Config {
		set := flag.NewFlagSet("", flag.ContinueOnError)
		c := replicated.Flags(set)
		require.NoError(t, set.Parse(args))
		return c
	}
	require.Nil(t, parse("-cert-roles=false").TLS)
	require.Equal(t, &replicated.TLS{Cert: "a"}, parse("-cert", "a").TLS)
	require.Equal(t, &replicated.TLS{Cert: "a", Key: "b"}, parse("-cert", "a", "-cert-roles", "-key", "b").TLS)
	require.Equal(t, &replicated.TLS{Cert: "a", NoRoles: true, AllowPlaintext: true}, parse("-cert-roles=false", "-allow-plaintext", "-cert", "a").TLS)
	inBubble(t, func(t *testing.T, s sums) {
		c := s.config(1, 1)
		c.TLS = parse("-cert-roles").TLS
		require.ErrorContains(t, second(replicated.Open(c)), "Cert, Key and CA (flags -cert, -key and -ca) are all required")
	})
}
