package main

import (
	"context"
	"net/url"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"google.golang.org/grpc/metadata"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/kv/server"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// settings are what a comparison gives to both servers.
type settings struct {
	members  int
	tokenTTL time.Duration
	jwt      string
}

// rival is a cluster of etcd or of our server, with a client of its first member.
type rival struct {
	*clientv3.Client
	address string
	stop    []func() // for each member
}

const quickElection = 200 * time.Millisecond

// compare runs a story against etcd and against our server. The story returns what
// it has seen, by the name of each step.
func compare(t *testing.T, s settings, story func(*testing.T, *rival) map[string]string) (fromEtcd, fromOurs map[string]string) {
	run := func(start func(*testing.T, settings, []string, []string) []func()) map[string]string {
		free := must(loopback.Addresses(2 * s.members))
		r := &rival{address: free[0], stop: start(t, s, free[:s.members], free[s.members:])}
		r.Client = must(dial(r.address))
		defer func() {
			require.NoError(t, r.Close())
			for _, stop := range r.stop {
				stop()
			}
		}()
		return story(t, r)
	}
	return run(startEtcdMembers), run(startOurMembers)
}

func startEtcdMembers(t *testing.T, s settings, clients, peers []string) (stop []func()) {
	urls := func(address string) []url.URL { return []url.URL{{Scheme: "http", Host: address}} }
	var members []*embed.Etcd
	for i := range s.members {
		c := embed.NewConfig()
		c.Name, c.InitialCluster = strconv.Itoa(i+1), numbered("http://", peers)
		c.Dir, c.UnsafeNoFsync, c.ZapLoggerBuilder = t.TempDir(), true, embed.NewZapLoggerBuilder(zap.NewNop())
		c.ListenPeerUrls, c.AdvertisePeerUrls = urls(peers[i]), urls(peers[i])
		c.ListenClientUrls, c.AdvertiseClientUrls = urls(clients[i]), urls(clients[i])
		c.ElectionMs, c.TickMs = uint(quickElection.Milliseconds()), 20
		c.BcryptCost, c.AuthTokenTTL = 4, uint(s.tokenTTL.Seconds())
		if s.jwt != "" {
			c.AuthToken = "jwt," + s.jwt
		}
		e := must(embed.StartEtcd(c))
		members = append(members, e)
		stop = append(stop, sync.OnceFunc(e.Close))
	}
	for _, e := range members {
		<-e.Server.ReadyNotify()
	}
	return stop
}

func startOurMembers(t *testing.T, s settings, clients, peers []string) (stop []func()) {
	all, endpoints := replicated.Peers{}, replicated.Peers{}
	for i := range s.members {
		all[machine.NodeID(i+1)] = peers[i]
		endpoints[machine.NodeID(i+1)] = clients[i]
	}
	var members []*server.Server
	for i := range s.members {
		node := replicated.Config{ID: machine.NodeID(i + 1), Peers: all, Folder: disktest.New(uint64(i + 1)).Folder(), SegmentBytes: 1 << 18, ElectionTimeout: quickElection}
		member := must(server.Start(t.Context(), server.Config{Endpoints: endpoints, Node: node, BcryptCost: 4, TokenTTL: s.tokenTTL, JWT: s.jwt}))
		members = append(members, member)
		stop = append(stop, sync.OnceFunc(func() { assert.NoError(t, member.Close(context.Background())) }))
	}
	for _, member := range members {
		require.NoError(t, member.Ready(t.Context()))
	}
	return stop
}

// enableAuth adds root, and ann with access to the prefix "a". Passwords equal names.
func (r *rival) enableAuth(ctx context.Context) {
	for _, name := range []string{"root", "ann"} {
		must(r.UserAdd(ctx, name, name))
		must(r.RoleAdd(ctx, name))
		must(r.UserGrantRole(ctx, name, name))
	}
	must(r.RoleGrantPermission(ctx, "ann", "a", "b", clientv3.PermissionType(clientv3.PermReadWrite)))
	must(r.AuthEnable(ctx))
}

func (r *rival) login(ctx context.Context, name string) (token string) {
	return must(r.Authenticate(ctx, name, name)).Token
}

func withToken(ctx context.Context, token string) context.Context {
	if token == "" {
		return ctx
	}
	return metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, token)
}
