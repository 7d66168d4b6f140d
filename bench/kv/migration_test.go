package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/tenet-go/tenet/internal/loopback"
)

var (
	otherEtcd = flag.String("etcd", "", "`directory` with the etcd and etcdutl for TestMigration (default: build those in go.mod)")
	trips     = flag.Int("trips", 3, "number of round trips in TestMigration")
)

// TestMigration moves a random history from etcd to three Tenet servers, extends
// it, and moves it back. Every revision, event, lease, user and role must survive.
func TestMigration(t *testing.T) {
	m := buildMigration(t)
	for trip := range *trips {
		t.Run(fmt.Sprint(trip), func(t *testing.T) {
			m.t, m.dice, m.password = t, &dice{rand.New(rand.NewPCG(*seed, uint64(trip))), 1}, ""
			m.roundTrip(trip)
		})
	}
}

// buildMigration builds the programs.
func buildMigration(t *testing.T) migration {
	bin := t.TempDir()
	build := []string{"build", "-o", bin, "github.com/tenet-go/tenet/kv/server/cmd/tenet-kv", "go.etcd.io/etcd/etcdctl/v3"}
	m := migration{tenet: bin + "/tenet-kv", etcdctl: bin + "/etcdctl", etcd: *otherEtcd + "/etcd", etcdutl: *otherEtcd + "/etcdutl"}
	if *otherEtcd == "" {
		build, m.etcd, m.etcdutl = append(build, "go.etcd.io/etcd/server/v3", "go.etcd.io/etcd/etcdutl/v3"), bin+"/server", bin+"/etcdutl"
	}
	execute(t, "go", build...)
	t.Log(strings.Split(execute(t, m.etcd, "--version"), "\n")[0])
	return m
}

func execute(t *testing.T, program string, args ...string) string {
	out, err := exec.CommandContext(t.Context(), program, args...).Output()
	if exit, is := errors.AsType[*exec.ExitError](err); is {
		require.NoError(t, err, "%s %v: %s", program, args, exit.Stderr)
	}
	return string(must(out, err))
}

type migration struct {
	t *testing.T
	*dice
	tenet, etcd, etcdctl, etcdutl string
	password                      string // of root, once auth is enabled
}

func (m *migration) roundTrip(trip int) {
	t := m.t
	first := m.start(m.etcd, 1)[0]
	m.write(first, trip%3 > 0)
	if trip%2 == 1 {
		must(first.UserAdd(t.Context(), "root", "secret"))
		must(first.UserGrantRole(t.Context(), "root", "root"))
		must(first.AuthEnable(t.Context()))
		m.password = "secret"
		first.Client = m.dial(first.endpoint)
	}
	want, restore := m.dump(first), []string{m.save(first)}
	if trip%3 == 2 {
		first.stop()
		restore = []string{first.dir + "/member/snap/db", "--skip-hash-check"}
	}
	ours := m.start(m.tenet, 3, restore...)
	for _, s := range ours {
		require.Equal(t, want, m.dump(s))
	}

	m.write(ours[0], trip%3 == 2)
	want, file := m.dump(ours[0]), m.save(ours[1])
	var status struct{ Revision int64 }
	require.NoError(t, json.Unmarshal([]byte(execute(t, m.etcdutl, "snapshot", "status", file, "-w", "json")), &status))
	require.Equal(t, m.now, status.Revision)
	require.Equal(t, want, m.dump(m.start(m.tenet, 1, file)[0]))
	back := m.start(m.etcd, 1, file)[0]
	require.Equal(t, want, m.dump(back))
	t.Logf("compared %d revisions, events, leases, users and roles", len(want))

	if bump := []string{file, "--bump-revision=50", "--mark-compacted"}; strings.Contains(execute(t, m.etcdutl, "snapshot", "restore", "--help"), "bump") {
		theirs, ours := m.start(m.etcd, 1, bump...)[0], m.start(m.tenet, 1, bump...)[0]
		again := m.start(m.tenet, 1, m.save(theirs))[0]
		for _, s := range []*member{theirs, ours, again} {
			require.Equal(t, m.now+51, must(s.Put(t.Context(), "a", "bumped")).Header.Revision)
		}
		require.Equal(t, m.dump(theirs), m.dump(ours))
		require.Equal(t, m.dump(theirs), m.dump(again))
	}
	m.write(back, true) // etcd's index must also accept writes and a compaction
}

type member struct {
	*clientv3.Client
	dir, endpoint string
	stop          func()
}

// start starts a cluster, after restoring each member with the given arguments.
// Both programs get the same flags.
func (m *migration) start(program string, size int, restore ...string) (all []*member) {
	t, free := m.t, must(loopback.Addresses(2*size))
	for i := range size {
		s, peer := &member{dir: filepath.Join(t.TempDir(), "data"), endpoint: "http://" + free[size+i]}, "http://"+free[i]
		flags := []string{"--name", fmt.Sprint(i + 1), "--data-dir", s.dir, "--initial-cluster", numbered("http://", free[:size]), "--initial-advertise-peer-urls", peer}
		if len(restore) > 0 {
			command := slices.Concat([]string{"snapshot", "restore"}, restore, flags)
			if program == m.tenet && !slices.Contains(restore, "--mark-compacted") {
				command = append(command, "--keep-revision")
			}
			execute(t, map[string]string{m.tenet: m.tenet, m.etcd: m.etcdutl}[program], command...)
		}
		server := exec.Command(program, append(flags,
			"--listen-peer-urls", peer, "--listen-client-urls", s.endpoint, "--advertise-client-urls", s.endpoint, "--bcrypt-cost=4")...)
		var log strings.Builder
		server.Stderr = &log
		require.NoError(t, server.Start())
		s.stop = func() { _, _ = server.Process.Signal(os.Interrupt), server.Wait() }
		t.Cleanup(func() {
			if _, _ = server.Process.Kill(), server.Wait(); t.Failed() {
				t.Log(log.String()[max(0, log.Len()-1500):])
			}
		})
		all = append(all, s)
	}
	for _, s := range all {
		s.Client = m.dial(s.endpoint)
	}
	return all
}

// dial returns a client once the server serves reads.
func (m *migration) dial(endpoint string) *clientv3.Client {
	config := clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop(), DialTimeout: 5 * time.Second}
	if m.password != "" {
		config.Username, config.Password = "root", m.password
	}
	for deadline := time.Now().Add(time.Minute); ; {
		ctx, cancel := context.WithTimeout(m.t.Context(), 5*time.Second)
		c, err := clientv3.New(config)
		if err == nil {
			m.t.Cleanup(func() { _ = c.Close() })
			_, err = c.Get(ctx, "a")
		}
		if cancel(); err == nil {
			return c
		}
		require.True(m.t, time.Now().Before(deadline), "%s: %v", endpoint, err)
	}
}

func (m *migration) save(s *member) string {
	args := []string{"snapshot", "save", filepath.Join(m.t.TempDir(), "snapshot.db"), "--endpoints", s.endpoint, "--dial-timeout=1m"}
	if m.password != "" {
		args = append(args, "--user=root:"+m.password)
	}
	execute(m.t, m.etcdctl, args...)
	return args[2]
}

// write sends random requests, some of them invalid, and adds a user and a role.
func (m *migration) write(s *member, compact bool) {
	ctx, before := m.t.Context(), m.now
	for i := range 400 {
		method, request, response := m.request()
		txn, _ := request.(*pb.TxnRequest)
		if method != "KV/Compact" && !hidesDeletion(txn, false) {
			_ = s.ActiveConnection().Invoke(ctx, "/etcdserverpb."+method, request, response)
		}
		if m.now = max(m.now, response.(headed).GetHeader().GetRevision()); compact && i == 200 {
			must(s.Compact(ctx, m.now, clientv3.WithCompactPhysical()))
		}
	}
	require.Greater(m.t, m.now, before+40)
	name := fmt.Sprint("name", m.now)
	m.now = must(s.Put(ctx, name, "leased", clientv3.WithLease(must(s.Grant(ctx, 1e6+m.now)).ID))).Header.Revision
	must(s.RoleAdd(ctx, name))
	must(s.RoleGrantPermission(ctx, name, "a", oneOf(m.dice, "", "c", "\x00"), clientv3.PermissionType(m.IntN(3))))
	must(s.UserAddWithOptions(ctx, name+"-certified", "", &clientv3.UserAddOptions{NoPassword: true}))
	must(s.UserAdd(ctx, name, name))
	must(s.UserGrantRole(ctx, name, name))
}

// dump returns all that a client can read.
func (m *migration) dump(s *member) (all []string) {
	ctx, cancel := context.WithTimeout(m.t.Context(), time.Minute)
	defer cancel()
	add := func(values ...any) { all = append(all, string(must(json.Marshal(values)))) }
	now, oldest := must(s.Get(ctx, "a")).Header.Revision, int64(1)
	for revision := int64(1); revision <= now; revision++ {
		if r, err := s.Get(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(revision)); err == nil {
			add(revision, r.Kvs)
		} else {
			require.ErrorIs(m.t, err, rpctypes.ErrCompacted)
			oldest = revision + 1
		}
	}
	for watch, seen := s.Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(oldest), clientv3.WithPrevKV()), int64(0); seen < now; {
		r := <-watch
		require.NotEmpty(m.t, r.Events, r.Err())
		for _, event := range r.Events {
			add(event)
			seen = event.Kv.ModRevision
		}
	}
	for _, lease := range must(s.Leases(ctx)).Leases {
		l := must(s.TimeToLive(ctx, lease.ID, clientv3.WithAttachedKeys()))
		slices.SortFunc(l.Keys, bytes.Compare)
		add("lease", l.ID, l.GrantedTTL, l.Keys)
	}
	slices.Sort(all[len(all)-len(must(s.Leases(ctx)).Leases):])
	for _, name := range must(s.UserList(ctx)).Users {
		add("user", name, must(s.UserGet(ctx, name)).Roles)
		if m.password != "" { // a user's name is its password, unless it has none
			_, err := s.Authenticate(ctx, name, name)
			require.Equal(m.t, name != "root" && !strings.HasSuffix(name, "-certified"), err == nil, "%s: %v", name, err)
		}
	}
	for _, name := range must(s.RoleList(ctx)).Roles {
		add("role", name, must(s.RoleGet(ctx, name)).Perm)
	}
	return all
}
