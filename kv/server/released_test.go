package server_test

// These tests open what the releases wrote: see package internal/selftest/released of the
// root module. This file also runs at d16ed477, and must use only its API.

import (
	"archive/zip"
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv/server"
	"github.com/tenet-go/tenet/kv/server/internal/pebblestore"
	"github.com/tenet-go/tenet/replicated"
)

// releasedFixtures return their transcripts.
var releasedFixtures = map[string]func(*fixture) string{
	"stopped": func(f *fixture) string { return f.openDirectory("stopped.zip", 2) },
	"crashed": func(f *fixture) string { return f.openDirectory("crashed.zip", 1) },
	"backup":  (*fixture).openBackup,
}

func TestReleasedData(t *testing.T) {
	for _, release := range []string{"d16ed477", "81f45b62", "234cdcbd", "dd5ee4ed", "15c13a1f2"} {
		for name, open := range releasedFixtures {
			t.Run(release+"/"+name, func(t *testing.T) {
				f := newFixture(t, release)
				require.Equal(t, f.read(name+".txt"), open(f))
			})
		}
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// A fixture is a server on Pebble, with Auth enabled. It has no peer that could
// replace what it fails to read.
type fixture struct {
	*testing.T
	release string
	// newSecrets counts the auth revisions that were for the secret of a restored cluster.
	newSecrets uint64
	network    *transporttest.Net
	config     server.Config
	out        strings.Builder

	// These are set while the server runs.
	ctx    context.Context
	server *server.Server
	conn   *clientv3.Client
}

const (
	fixtureEndpoint = "node1:2379"
	// These keep the saved token and leases from expiring.
	tokenTTL     = 100 * 365 * 24 * time.Hour
	leaseSeconds = 500_000_000
)

func newFixture(t *testing.T, release string) *fixture {
	network := transporttest.NewLocal(1)
	return &fixture{T: t, release: release, network: network, config: server.Config{
		Endpoints: replicated.Peers{1: fixtureEndpoint}, Cache: 1 << 20, BcryptCost: 4, TokenTTL: tokenTTL,
		Node: replicated.Config{
			ID: 1, Dir: t.TempDir(), Peers: replicated.Peers{1: "node1:2380"}, Network: network.Host("node1"), SegmentBytes: 64 << 10,
		},
	}}
}

func (f *fixture) path(name string) string { return filepath.Join("testdata", f.release, name) }

func (f *fixture) read(name string) string { return string(must(os.ReadFile(f.path(name)))) }

func (f *fixture) printf(format string, args ...any) { fmt.Fprintf(&f.out, format+"\n", args...) }

// run calls do while the server runs.
func (f *fixture) run(do func()) {
	ctx, cancel := context.WithTimeout(f.Context(), 2*time.Minute)
	defer cancel()
	f.config.Listener = must(f.network.Host("node1").Listen(fixtureEndpoint))
	s, err := server.Start(ctx, f.config)
	require.NoError(f, err)
	defer func() { require.NoError(f, s.Close(ctx)) }()
	require.NoError(f, s.Ready(ctx))
	dialer := grpc.WithContextDialer(f.network.Host("client").Dial)
	conn := must(clientv3.New(clientv3.Config{Endpoints: []string{fixtureEndpoint}, Logger: zap.NewNop(), DialOptions: []grpc.DialOption{dialer}}))
	defer func() { _ = conn.Close() }()
	f.ctx, f.server, f.conn = ctx, s, conn
	do()
}

func (f *fixture) login(user string) (token string) {
	response, err := f.conn.Authenticate(f.ctx, user, user+"-password")
	require.NoError(f, err)
	return response.Token
}

func (f *fixture) with(token string) context.Context {
	return metadata.AppendToOutgoingContext(f.ctx, rpctypes.TokenFieldNameGRPC, token)
}

// write adds a user, a role, a lease and keys, all named after a phase.
func (f *fixture) write(phase string, lease int64) {
	root, prefix := f.with(f.login("root")), phase+"/"
	must(f.conn.RoleAdd(root, phase))
	must(f.conn.RoleGrantPermission(root, phase, prefix, clientv3.GetPrefixRangeEnd(prefix), clientv3.PermissionType(clientv3.PermReadWrite)))
	must(f.conn.RoleGrantPermission(root, phase, "shared", "", clientv3.PermissionType(clientv3.PermRead)))
	must(f.conn.UserAdd(root, phase, phase+"-password"))
	must(f.conn.UserGrantRole(root, phase, phase))
	must(f.conn.Put(root, "shared", phase))

	user := f.with(f.login(phase))
	must(pb.NewLeaseClient(f.conn.ActiveConnection()).LeaseGrant(user, &pb.LeaseGrantRequest{ID: lease, TTL: leaseSeconds}))
	must(f.conn.Txn(user).Then(
		clientv3.OpPut(prefix+"leased", "\x00\xff", clientv3.WithLease(clientv3.LeaseID(lease))),
		clientv3.OpPut(prefix+"long", strings.Repeat("v", 129)), // stored apart from its key
		clientv3.OpPut(prefix+"deleted", "d"),
	).Commit())
	must(f.conn.Delete(user, prefix+"deleted"))
}

// printContents prints the state that a backup keeps.
func (f *fixture) printContents() {
	root := f.with(f.login("root"))
	for _, p := range must(f.conn.Get(root, "", clientv3.WithPrefix())).Kvs {
		f.printf("key %s=%q created %d modified %d version %d lease %d", p.Key, p.Value, p.CreateRevision, p.ModRevision, p.Version, p.Lease)
	}
	for _, l := range must(f.conn.Leases(root)).Leases {
		lease := must(f.conn.TimeToLive(root, l.ID, clientv3.WithAttachedKeys()))
		f.printf("lease %d ttl %d keys %s", l.ID, lease.GrantedTTL, lease.Keys)
	}
	status := must(f.conn.AuthStatus(root))
	require.True(f, status.Enabled)
	f.printf("auth revision %d", status.AuthRevision-f.newSecrets)
	for _, role := range must(f.conn.RoleList(root)).Roles {
		for _, p := range must(f.conn.RoleGet(root, role)).Perm {
			f.printf("role %s: %v from %q to %q", role, p.PermType, p.Key, p.RangeEnd)
		}
	}
	for _, user := range must(f.conn.UserList(root)).Users {
		_, err := f.conn.Get(f.with(f.login(user)), "tail/long")
		f.printf("user %s has roles %v, reading tail/long returns error %v", user, must(f.conn.UserGet(root, user)).Roles, err)
	}
}

// printHistory prints the IDs and all revisions, with the release's token.
func (f *fixture) printHistory() {
	root, cancel := context.WithCancel(f.with(f.read("root.token")))
	defer cancel()
	hash, err := pb.NewMaintenanceClient(f.conn.ActiveConnection()).HashKV(root, &pb.HashKVRequest{})
	require.NoError(f, err)
	h := hash.Header
	f.printf("cluster %x member %x revision %d compacted %d hash %x", h.ClusterId, h.MemberId, h.Revision, hash.CompactRevision, hash.Hash)
	for response := range f.conn.Watch(root, "", clientv3.WithPrefix(), clientv3.WithPrevKV(), clientv3.WithRev(hash.CompactRevision+1)) {
		require.NoError(f, response.Err())
		for _, e := range response.Events {
			f.printf("revision %d: %v %s=%.12q, was %q", e.Kv.ModRevision, e.Type, e.Kv.Key, e.Kv.Value, e.PrevKv.GetValue())
			if e.Kv.ModRevision == h.Revision {
				return
			}
		}
	}
}

// transcript prints the state, writes more, restarts, and prints it again.
func (f *fixture) transcript(printState func()) string {
	f.run(func() {
		require.Positive(f, must(f.server.Node().Status()).Snapshot, "the log is compacted")
		f.printf("# opened")
		printState()
		f.write("new", 3)
	})
	f.run(func() {
		f.printf("# restarted")
		printState()
	})
	return f.out.String()
}

// openDirectory opens a data directory with the writes of two phases. Its
// database has so many of them, and only its log has the rest.
func (f *fixture) openDirectory(name string, phasesInDatabase int) string {
	archive := must(zip.OpenReader(f.path(name)))
	probe := f.TempDir()
	require.NoError(f, os.CopyFS(probe, archive))
	require.NoError(f, os.CopyFS(f.config.Node.Dir, archive))
	require.NoError(f, archive.Close())

	db, state, err := pebblestore.Open(pebblestore.Options{Dir: filepath.Join(probe, "kv"), Logger: slog.New(slog.DiscardHandler), Cache: 1 << 20, MemTable: 1 << 20})
	require.NoError(f, err)
	leases := state.Leases()
	require.NoError(f, db.Close())
	require.Len(f, leases, phasesInDatabase)

	return f.transcript(func() {
		f.printContents()
		f.printHistory()
	})
}

// openBackup leaves out the revisions after the restore, which follow the clock.
func (f *fixture) openBackup() string {
	f.newSecrets = 1
	require.NoError(f, replicated.Restore(f.config.Node, strings.NewReader(f.read("server.backup"))))
	return regexp.MustCompile(`(created|modified) \d{10,}`).ReplaceAllString(f.transcript(f.printContents), "$1 later")
}
