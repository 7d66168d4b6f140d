package server

import (
	"bytes"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// lineage is a lone server that is recovered and restored.
type lineage struct {
	t    *testing.T
	node replicated.Config
	// last is the highest revision that any of its clusters has issued.
	last uint64
}

func withLineage(t *testing.T, f func(*testing.T, *lineage)) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.Date(2060, time.January, 1, 0, 0, 0, 0, time.UTC))) // of virtual time
		f(t, &lineage{t: t, node: replicated.Config{ID: 1, Peers: replicated.Peers{1: "node1:2380"}, Folder: disktest.New(1).Folder(), SegmentBytes: 1 << 20}})
	})
}

// serve runs the server for some writes, whose revisions must rise. It returns a
// backup from before those writes.
func (l *lineage) serve() []byte {
	ctx, network := l.t.Context(), transporttest.NewLocal(1).Host("node1")
	config := Config{Node: l.node, Listener: must(network.Listen(":2379"))}
	config.Node.Network = network
	s := must(Start(ctx, config))
	var backup bytes.Buffer
	require.NoError(l.t, s.node.Backup(ctx, &backup))
	for range 3 {
		revision := must(s.store.Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put("a", "")}})).Revision
		require.Greater(l.t, revision, l.last)
		l.last = revision
	}
	require.NoError(l.t, s.Close(ctx))
	time.Sleep(time.Second)
	return backup.Bytes()
}

func (l *lineage) restore(backup []byte) {
	l.node.Folder = disktest.New(1).Folder()
	require.NoError(l.t, replicated.Restore(l.node, bytes.NewReader(backup)))
}

// exercise recovers the server twice, and restores one backup twice.
func (l *lineage) exercise() {
	var backup []byte
	for range 2 {
		require.NoError(l.t, replicated.Recover(l.node))
		backup = l.serve()
	}
	for range 2 {
		l.restore(backup)
		l.serve()
	}
}

func backupOf(t *testing.T, origin string, state *kv.State) []byte {
	var backup bytes.Buffer
	require.NoError(t, replicated.WriteBackup(&backup, origin, state.Snapshot()))
	return backup.Bytes()
}

func TestRevisionsStayShort(t *testing.T) {
	withLineage(t, func(t *testing.T, l *lineage) {
		l.serve()
		l.exercise()
		require.Less(t, l.last, uint64(1e14))
	})
}

func TestRevisionsOfAnImportKeepTheirLength(t *testing.T) {
	for _, revision := range []uint64{1000, 2e15} {
		withLineage(t, func(t *testing.T, l *lineage) {
			state := kv.NewState()
			state.Renumber("etcd-import", time.UnixMicro(int64(revision)))
			l.restore(backupOf(t, "etcd-import", state))
			l.serve()
			l.exercise()
			require.Equal(t, revision < 1e14, l.last < 1e14, "the last revision is %d", l.last)
		})
	}
}

// A release has restored its backup, and that cluster has issued long revisions.
// Neither the backup shows that, nor a member that has never started.
func TestRevisionsRiseAboveThoseOfARelease(t *testing.T) {
	for name, prepare := range map[string]func(replicated.Config) error{
		"restored again": func(replicated.Config) error { return nil },
		"recovered":      func(c replicated.Config) error { return replicated.Recover(c) },
	} {
		t.Run(name, func(t *testing.T) {
			withLineage(t, func(t *testing.T, l *lineage) {
				lost := kv.NewState()
				lost.Renumber("BACKUP", time.Now())
				l.last = lost.Revision() + 1000
				time.Sleep(time.Second)
				l.restore(backupOf(t, "BACKUP", kv.NewState()))
				require.NoError(t, prepare(l.node))
				l.serve()
				l.exercise()
			})
		})
	}
}

// A release applies the same entry, and then proposes its own with the wall clock.
func TestAnOlderMemberReplaysTheSameRevisions(t *testing.T) {
	withLineage(t, func(t *testing.T, l *lineage) {
		l.serve()
		require.NoError(t, replicated.Recover(l.node))
		l.serve()
		require.Less(t, l.last, uint64(1e14))

		service, config := client.NewService(), l.node
		config.Application = "kv"
		config.Network = transporttest.NewLocal(1).Host("node1")
		node := must(replicated.Start(t.Context(), struct{ olderServer }{withMetadata{service, meta.NewReplica()}}, config))
		defer func() { require.NoError(t, node.Close(t.Context())) }()
		require.Equal(t, l.last, must(client.New(service.At(node)).Get(t.Context(), kv.Get(kv.Span{Key: "a"}), 0)).Revision)
	})
}

// olderServer has the methods of the server's application, without RenumberTime.
type olderServer interface {
	rsm.StateMachine
	rsm.Versioned
	replicated.Renumberer
}
