package server

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/genproto/googleapis/api/annotations"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/replicated"
)

const readWrite = clientv3.PermissionType(clientv3.PermReadWrite)

// addAccounts adds root, and ann with access to the prefix "a". Passwords equal
// names.
func addAccounts(ctx context.Context, conn *clientv3.Client) {
	for _, name := range []string{"root", "ann"} {
		must(conn.UserAdd(ctx, name, name))
		must(conn.RoleAdd(ctx, name))
		must(conn.UserGrantRole(ctx, name, name))
	}
	must(conn.RoleGrantPermission(ctx, "ann", "a", "b", readWrite))
}

// login returns a context whose requests carry a token.
func login(ctx context.Context, conn *clientv3.Client, name string) context.Context {
	return metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, must(conn.Authenticate(ctx, name, name)).Token)
}

// withAuth runs servers with Auth enabled. conn leads to the leader.
func withAuth(t *testing.T, f func(t *testing.T, c *three, conn *clientv3.Client, root, ann context.Context)) {
	simulate(t, Config{BcryptCost: 4}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.leader)
		addAccounts(ctx, conn)
		must(conn.AuthEnable(ctx))
		f(t, c, conn, login(ctx, conn, "root"), login(ctx, conn, "ann"))
	})
}

// Methods that need no user, and those that need no administrator. An empty
// request of any other method must be denied.
var (
	publicMethods = strings.Fields("Authenticate AuthStatus")
	userMethods   = strings.Fields(`Range RangeStream Put DeleteRange Txn Watch LeaseGrant LeaseRevoke LeaseKeepAlive LeaseTimeToLive LeaseLeases
		Unlock Proclaim Resign MemberList Status Alarm`)
)

func TestEveryMethodChecksItsCaller(t *testing.T) {
	withAuth(t, func(t *testing.T, c *three, conn *clientv3.Client, root, ann context.Context) {
		web := c.web(nil, c.leader)
		call := func(ctx context.Context, method string) error {
			ctx, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			stream := must(conn.ActiveConnection().NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, method))
			_ = stream.SendMsg(&emptypb.Empty{}) // RecvMsg reports the error
			return stream.RecvMsg(&emptypb.Empty{})
		}
		var methods []string
		routes := 0
		for service, info := range c.leader.grpc.GetServiceInfo() {
			for _, m := range info.Methods {
				method := "/" + service + "/" + m.Name
				if methods = append(methods, method); slices.Contains(publicMethods, m.Name) || service == "grpc.health.v1.Health" {
					continue
				}
				if m.Name == "Watch" { // it refuses each watcher instead
					refused := must(watching(t.Context(), conn, &pb.WatchCreateRequest{Key: []byte("a")}).Recv())
					require.Equal(t, rpctypes.ErrGRPCUserEmpty.Error(), refused.CancelReason)
					continue
				}
				require.ErrorIs(t, call(t.Context(), method), rpctypes.ErrGRPCUserEmpty, method)
				assert.Equal(t, !slices.Contains(userMethods, m.Name), status.Code(call(ann, method)) == codes.PermissionDenied, method)
				options := must(protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName(service + "." + m.Name))).Options()
				if route := proto.GetExtension(options, annotations.E_Http).(*annotations.HttpRule).GetPost(); route != "" {
					web.expect(route, "{}", 400, "user name is empty")
					routes++
				}
			}
		}
		require.GreaterOrEqual(t, len(methods), 49)
		require.GreaterOrEqual(t, routes, 45)
		for _, method := range methods { // root may call all, and those that are unsupported name a remedy
			if method != pb.Auth_AuthDisable_FullMethodName {
				assert.NotRegexp(t, "not implemented$|permission denied", fmt.Sprint(call(root, method)), method)
			}
		}
		assert.Equal(t, codes.Unimplemented, status.Code(call(ann, "/no.Such/Method")))
		for _, action := range []pb.AlarmRequest_AlarmAction{pb.AlarmRequest_ACTIVATE, pb.AlarmRequest_DEACTIVATE} {
			change := &pb.AlarmRequest{Action: action, Alarm: pb.AlarmType_NOSPACE}
			require.ErrorIs(t, failure(pb.NewMaintenanceClient(conn.ActiveConnection()).Alarm(ann, change)), rpctypes.ErrGRPCPermissionDenied)
		}
	})
}

// The follower is partitioned while it loses a permission. Requests that arrive
// afterwards pass its stale check, and wait for the partition to heal.
func TestRevocationHoldsAtAStaleMember(t *testing.T) {
	for name, revoke := range map[string]func(context.Context, *clientv3.Client) error{
		"enable": func(ctx context.Context, c *clientv3.Client) error { return failure(c.AuthEnable(ctx)) },
		"permission": func(ctx context.Context, c *clientv3.Client) error {
			return failure(c.RoleRevokePermission(ctx, "ann", "a", "b"))
		},
		"password": func(ctx context.Context, c *clientv3.Client) error {
			return failure(c.UserChangePassword(ctx, "ann", "new"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			withAuth(t, func(t *testing.T, c *three, conn *clientv3.Client, root, ann context.Context) {
				if name == "enable" {
					must(conn.AuthDisable(root))
				}
				stale := c.dial(c.follower)
				must(stale.Get(ann, "a"))
				watch := watchKey(ann, stale, "a")
				c.isolate(c.follower)
				must(conn.RoleGrantPermission(root, "ann", "z", "", readWrite))
				require.NoError(t, revoke(root, conn))
				root = login(t.Context(), conn, "root")
				revision := must(conn.Put(root, "a", "secret")).Header.Revision

				var requests sync.WaitGroup
				for _, op := range []clientv3.Op{clientv3.OpPut("a", "x"), clientv3.OpGet("a"), clientv3.OpTxn(nil, []clientv3.Op{clientv3.OpGet("a")}, nil)} {
					requests.Go(func() { assert.Regexp(t, "permission denied|invalid auth token", failure(stale.Do(ann, op))) })
				}
				if name != "enable" {
					requests.Go(func() { assert.Error(t, failure(stale.Get(ann, "a", clientv3.WithSerializable()))) })
				}
				if name == "permission" {
					requests.Go(func() { assert.NoError(t, failure(stale.Get(ann, "z")), "a grant holds too") })
				}
				time.Sleep(10 * time.Millisecond) // of virtual time
				for _, other := range c.servers {
					c.net.Heal(hostOf(c.follower), hostOf(other))
					c.net.Heal(hostOf(other), hostOf(c.follower))
				}
				requests.Wait()
				require.ErrorIs(t, failure(watch.Recv()), errRevoked)
				require.Equal(t, revision, must(conn.Get(root, "a")).Header.Revision)
			})
		})
	}
}

func TestARevocationEndsAnIdleStream(t *testing.T) {
	withAuth(t, func(t *testing.T, c *three, conn *clientv3.Client, root, ann context.Context) {
		// The deadline comes before any progress notification, which would check too.
		ann, cancel := context.WithTimeout(ann, time.Minute)
		defer cancel()
		watch := watchKey(ann, conn, "a")
		must(conn.RoleRevokePermission(root, "ann", "a", "b"))
		require.ErrorIs(t, failure(watch.Recv()), errRevoked)

		guards := &c.leader.access.guards
		guards.mu.Lock()
		defer guards.mu.Unlock()
		require.Empty(t, guards.open)
	})
}

// etcd's client needs real time for its watches.
func TestEtcdsClientResumesOnlyThePermittedWatches(t *testing.T) {
	c := start(t, Config{BcryptCost: 4, Node: replicated.Config{ElectionTimeout: 200 * time.Millisecond}})
	ctx, conn := t.Context(), c.dial(c.leader)
	addAccounts(ctx, conn)
	must(conn.RoleGrantPermission(ctx, "ann", "c", "", readWrite))
	must(conn.AuthEnable(ctx))
	root, ann := login(ctx, conn, "root"), login(ctx, conn, "ann")
	lost, kept := conn.Watch(ann, "a"), conn.Watch(ann, "c")
	must(conn.RoleRevokePermission(root, "ann", "a", "b"))
	must(conn.Txn(root).Then(clientv3.OpPut("a", ""), clientv3.OpPut("c", "")).Commit())
	require.Len(t, (<-kept).Events, 1)
	last := <-lost
	require.Empty(t, last.Events)
	require.ErrorContains(t, last.Err(), "permission denied")
}

func TestTokensExpireWithoutUse(t *testing.T) {
	simulate(t, Config{BcryptCost: 4, TokenTTL: 3 * time.Second}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.leader)
		addAccounts(ctx, conn)
		must(conn.AuthEnable(ctx))
		root, ann := login(ctx, conn, "root"), login(ctx, conn, "ann")
		watch := watchKey(root, conn, "a")
		for range 3 {
			time.Sleep(2 * time.Second) // of virtual time
			must(conn.Put(ann, "a", ""))
			require.Len(t, must(watch.Recv()).Events, 1, "an open stream outlives its token")
		}
		require.ErrorIs(t, failure(conn.Get(root, "a")), rpctypes.ErrInvalidAuthToken)
		require.ErrorIs(t, failure(conn.Authenticate(ann, "ann", "wrong")), rpctypes.ErrAuthFailed)
	})
}

func TestLeasesFollowTheirKeysAndWritingIsNotReading(t *testing.T) {
	withAuth(t, func(t *testing.T, _ *three, conn *clientv3.Client, root, ann context.Context) {
		must(conn.RoleGrantPermission(root, "ann", "b", "c", clientv3.PermissionType(clientv3.PermWrite)))
		lease := must(conn.Grant(root, 60)).ID
		must(conn.Put(ann, "b", "", clientv3.WithLease(lease)))
		must(conn.KeepAliveOnce(ann, lease))
		must(conn.Put(root, "c", "", clientv3.WithLease(lease)))
		for i, err := range []error{
			failure(conn.Get(ann, "b")), failure(conn.Put(ann, "b", "", clientv3.WithPrevKV())), failure(conn.Delete(ann, "b", clientv3.WithPrevKV())),
			failure(conn.Revoke(ann, lease)), failure(conn.KeepAliveOnce(ann, lease)), failure(conn.Put(ann, "a", "", clientv3.WithLease(lease))),
			failure(conn.TimeToLive(ann, lease, clientv3.WithAttachedKeys())), failure(conn.Leases(ann)),
		} {
			require.ErrorIs(t, err, rpctypes.ErrPermissionDenied, "request %d", i)
		}
		require.EqualValues(t, 1, must(conn.Delete(ann, "a", clientv3.WithRange("c"))).Deleted, "adjacent ranges add up")
	})
}

func TestBothThePermissionsFileAndAuthMustAllow(t *testing.T) {
	s := secure(t, "root write \"\"\nann write a1\nann write b\nbob write \"\"")
	s.BcryptCost = 4
	simulate(t, s.Config, func(t *testing.T, c *three) {
		as := func(name string) *clientv3.Client { return c.dialTLS(s.showing(issue(t, name, s.users)), c.follower) }
		ctx, root, ann := t.Context(), as("root"), as("ann")
		require.ErrorIs(t, failure(ann.UserAdd(ctx, "root", "mine")), rpctypes.ErrPermissionDenied)
		addAccounts(ctx, root)
		must(root.AuthEnable(ctx))
		must(ann.Put(ctx, "a1", "")) // the certificate names the user
		annAsRoot := login(ctx, ann, "root")
		must(ann.Put(annAsRoot, "b", ""))
		for i, err := range []error{
			failure(ann.Put(ctx, "a2", "")), failure(ann.Put(ctx, "b", "")), failure(as("bob").Put(ctx, "b", "")),
			failure(ann.Put(annAsRoot, "a2", "")), failure(ann.AuthDisable(annAsRoot)),
		} {
			require.ErrorIs(t, err, rpctypes.ErrPermissionDenied, "request %d", i)
		}
	})
}

func TestWithTokensOnlyACertificateNamesNoUser(t *testing.T) {
	s := secure(t, "")
	s.Permissions, s.TokensOnly, s.BcryptCost = nil, true, 4
	simulate(t, s.Config, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dialTLS(s.showing(issue(t, "root", s.users)), c.leader)
		addAccounts(ctx, conn)
		must(conn.AuthEnable(ctx))
		require.ErrorIs(t, failure(conn.Put(ctx, "a", "")), rpctypes.ErrUserEmpty)
		must(conn.Put(login(ctx, conn, "ann"), "a", ""))
	})
}

func TestMetadataUpdatesAreAtomicAndOutsideTheKeySpace(t *testing.T) {
	withAuth(t, func(t *testing.T, c *three, _ *clientv3.Client, _, _ context.Context) {
		var updates sync.WaitGroup
		for i := range 12 {
			updates.Go(func() {
				assert.NoError(t, c.servers[i%3].updateMetadata(t.Context(), func(table *meta.Table) (meta.Changes, error) {
					n, _ := strconv.Atoi(table.Get("n"))
					return meta.Changes{"n": strconv.Itoa(n + 1)}, nil
				}))
			})
		}
		updates.Wait()
		require.NoError(t, c.follower.catchUp(t.Context()))
		require.Equal(t, "12", c.follower.meta.Table().Get("n"))
		a := must(c.follower.store.Txn(t.Context(), kv.Txn{Then: []kv.Op{kv.Put("a", "")}})) // as package kv/client writes
		require.EqualValues(t, 2, a.Revision)
	})
}

type withoutTheTable struct{ *client.Service }

func (withoutTheTable) ApplicationVersion() uint64 { return 1 }

// The third member runs the application of the versions without the table.
func TestUsersNeedAllMembersToHaveTheTable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c, config := t.Context(), newThree(t), Config{}
		config.Node.Peers = replicated.Peers{1: "node1:2380", 2: "node2:2380", 3: "node3:2380"}
		config.Endpoints = replicated.Peers{1: "node1:2379", 2: "node2:2379"}
		conn, service := c.dial(c.add(1, config), c.add(2, config)), client.NewService()
		old := must(replicated.Start(ctx, withoutTheTable{service}, replicated.Config{
			ID: 3, Peers: config.Node.Peers, Folder: disktest.New(3).Folder(), Network: c.net.Host("node3"), SegmentBytes: 1 << 20,
		}))
		defer func() { require.NoError(t, old.Close(ctx)) }()
		err := failure(conn.RoleAdd(ctx, "r"))
		require.Equal(t, codes.FailedPrecondition, status.Code(err))
		require.ErrorContains(t, err, "node 3 runs version 1")
		must(conn.Put(ctx, "a", "fenced"))
		require.Equal(t, "fenced", must(client.New(service.At(old)).Get(ctx, kv.Get(kv.Span{Key: "a"}), 0)).Results[0].Pairs[0].Value)
	})
}
