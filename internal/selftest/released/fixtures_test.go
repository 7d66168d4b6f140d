//go:build extended

package released

import (
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv"
	kvclient "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
)

// deepFixtures combine a service and a log that the quick tier covers separately.
var deepFixtures = []string{"lock-multipaxos", "cluster-multipaxos", "on-disk-multipaxos", "recovery-consensus"}

// forEach runs a test in virtual time, for the fixtures of all releases whose
// names have the prefix.
func forEach(t *testing.T, prefix string, test func(*env)) {
	found := false
	for _, r := range releases {
		for _, f := range r.fixtures {
			if !strings.HasPrefix(f.name, prefix) {
				continue
			}
			found = true
			t.Run(r.name+"/"+f.name, func(t *testing.T) {
				if slices.Contains(deepFixtures, f.name) {
					sample.Deep(t)
				}
				t.Parallel()
				synctest.Test(t, func(t *testing.T) { test(newEnv(t, r.name, f)) })
			})
		}
	}
	require.True(t, found, "no fixture begins with %q", prefix)
}

// forEachDirectory runs a test in virtual time on a copy of the archive NAME.zip,
// for each release that has one.
func forEachDirectory(t *testing.T, name string, test func(*env)) {
	forEachReleaseWith(t, name+".zip", func(t *testing.T, release string) {
		synctest.Test(t, func(t *testing.T) {
			e := newEnv(t, release, fixture{name: name})
			e.unpack(e.path(name + ".zip"))
			time.Sleep(time.Hour) // until after the fixture was written
			test(e)
		})
	})
}

// Each fixture gives the transcript that it gave at its release. Those of
// kv/cluster also resume the session token.
func TestDataDirectories(t *testing.T) {
	forEach(t, "", func(e *env) { require.Equal(e, e.read(e.name+".txt"), e.open()) })
}

// The backup was taken on Raft, and restores on both logs.
func TestBackup(t *testing.T) {
	forEach(t, "kv-", func(e *env) { require.Equal(e, e.read("backup.txt"), e.openBackup()) })
}

func TestStoreBackup(t *testing.T) {
	forEach(t, "placed", func(e *env) { require.Equal(e, e.read("store-backup.txt"), e.openStoreBackup()) })
}

func TestBackupIsRenumbered(t *testing.T) {
	forEach(t, "kv-raft", func(e *env) {
		c := e.config(1)
		c.Peers = replicated.Peers{1: peers[1]}
		require.NoError(e, replicated.Restore(c, strings.NewReader(e.read("kv.backup"))))
		service := kvclient.NewService()
		n := must(replicated.Start(e.ctx(), service, c))
		defer func() { require.NoError(e, n.Close(e.ctx())) }()
		a := must(kvclient.New(service.At(n)).Get(e.ctx(), kv.Get(kv.Span{End: kv.Last}), 0))
		require.Greater(e, a.Revision, uint64(time.Now().UnixMicro()))
		require.NotEmpty(e, a.Results[0].Pairs)
		require.Contains(e, e.read("backup.txt"), showPairs("key", a))
	})
}

// Recovery finishes the transactions that the release has left in doubt.
func TestLocalCoordinatorLog(t *testing.T) {
	forEach(t, "coordinator-replicated", func(e *env) {
		require.Equal(e, e.read("coordinator-local.txt"), e.openLocalCoordinator())
	})
}

// Only the stored names tell the others whom an empty node replaces, because its
// predecessor never runs with this version.
func TestNamedNodeReplacesItsPredecessor(t *testing.T) {
	forEach(t, "named-journal", func(e *env) {
		e.unpack(e.path(e.name + ".zip"))
		lost := e.config(3).Dir
		predecessor := must(host.ReadIdentity(must(disk.OS(lost)))).Node
		require.NoError(e, os.RemoveAll(lost))
		e.run(func(s service) {
			// This is virtual time, and far less than the 5 minutes after which the
			// others would remove a silent voter without knowing its name.
			time.Sleep(30 * time.Second)
			require.NoError(e, s.nodes[2].Ready(e.ctx()))
			members := s.nodes[0].Members()
			require.Len(e, members, 3)
			for _, m := range members {
				require.Equal(e, replicated.Voter, m.Kind)
				require.NotEqual(e, predecessor, m.ID)
			}
			s.dump()
			require.Contains(e, e.out.String(), "snapshot;tail;")
		})
	})
}

// The store keeps all three kinds of keys that its former member has written.
func TestStoreWithAReplacedNode(t *testing.T) {
	forEachReleaseWith(t, replacedStore.name+".zip", func(t *testing.T, release string) {
		synctest.Test(t, func(t *testing.T) {
			e := newEnv(t, release, replacedStore)
			require.Equal(e, e.read(e.name+".txt"), e.openReplacedStore())
		})
	})
}

func TestNamedNodeKeepsItsName(t *testing.T) {
	forEach(t, "named-journal", func(e *env) {
		e.unpack(e.path(e.name + ".zip"))
		c := e.namedConfig(1)
		c.Naming.Name = "node2"
		_, err := replicated.Start(e.ctx(), &journal{}, c)
		require.ErrorIs(e, err, host.ErrIdentity)
		require.ErrorContains(e, err, `"node1"`)
	})
}
