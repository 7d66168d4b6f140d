package server

import (
	"log/slog"
	"strconv"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/selftest/agreetest"
	"github.com/tenet-go/tenet/internal/selftest/kvdraw"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/kv/server/internal/pebblestore"
	"github.com/tenet-go/tenet/rsm"
)

// application is the server's state machine with either storage.
type application interface {
	rsm.StateMachine
	View(func(*kv.State))
	table() *meta.Table
}

func (a withMetadata) table() *meta.Table { return a.meta.Table() }

// Each replica draws its storage, because the members of a cluster may differ in it.
func TestReplicasAgree(t *testing.T) {
	goals := kvdraw.Goals[application]()
	goals["the table is changed"] = resultIs(meta.Swapped)
	goals["a command is stale"] = resultIs(meta.Stale)
	goals["an alarm stops a command"] = resultIs(stoppedAsCorrupt)
	goals["all rules are on"] = func(a application, _ string) bool {
		return rulesOf(a.table()) == kv.Rules{PacedExpiry: true, CleanRejections: true, EtcdSizes: true}
	}
	agreetest.Check(t, agreetest.Machine[application]{
		New: func(t *rapid.T) application {
			if rapid.Bool().Draw(t, "on disk") {
				return openOnDisk(t, vfs.NewMem())
			}
			return withMetadata{client.NewService(), meta.NewReplica()}
		},
		// TestPebbleEqualsMemory has the crashes that lose commits.
		Reopen: func(t *rapid.T, a application) application {
			old := a.(onMemFS)
			require.NoError(t, old.close())
			return openOnDisk(t, old.fs)
		},
		Command: drawServerCommand,
		Large:   func(*rapid.T, application) string { return kv.Command{Do: kvdraw.Large()}.Encode() },
		View: func(a application) (view string) {
			a.View(func(s *kv.State) { view = kvdraw.View(s) })
			return a.table().Encode() + view
		},
		Goals: goals,
	})
}

func resultIs(want string) func(application, string) bool {
	return func(_ application, result string) bool { return result == want }
}

// onMemFS is the application on a disk in memory.
type onMemFS struct {
	*onDisk
	fs vfs.FS
}

func openOnDisk(t *rapid.T, fs vfs.FS) onMemFS {
	logger := slog.New(slog.DiscardHandler)
	db, state, err := pebblestore.Open(pebblestore.Options{
		Dir:         storeDir,
		FS:          fs,
		Logger:      logger,
		Cache:       1 << 20,
		MemTable:    256 << 10,
		Recent:      agreetest.Pick(t, "recent changes", 0, 2000),
		IndexValues: agreetest.Pick(t, "values in the index", 4, 1<<20),
	})
	require.NoError(t, err)
	s := &Server{meta: meta.NewReplica()}
	s.config.Node.Logger = logger
	require.NoError(t, s.useStore(db, state))
	t.Cleanup(func() { require.NoError(t, s.disk.close()) })
	return onMemFS{s.disk, fs}
}

func drawServerCommand(t *rapid.T, a application) string {
	table := a.table()
	if agreetest.OneIn(t, 8, "metadata") {
		return table.Swap(drawChanges(t, table))
	}
	var c kv.Command
	a.View(func(s *kv.State) { c = kvdraw.Next(t, s) })
	if agreetest.OneIn(t, 8, "fenced") {
		c.Seen = meta.Fence(table.AuthGeneration() + agreetest.Pick[uint64](t, "wrong generation", 0, 1))
	}
	if _, renews := c.Do.(kv.Renew); renews && rapid.Bool().Draw(t, "with TTL") {
		return withTTLTag + c.Encode()
	}
	return c.Encode()
}

// drawChanges changes the keys of the table that affect the store's commands.
func drawChanges(t *rapid.T, table *meta.Table) meta.Changes {
	corrupt := clientAlarmKey(0, pb.AlarmType_CORRUPT)
	noSpace := clientAlarmKey(0, pb.AlarmType_NOSPACE)
	// An alarm that stayed would stop most commands of the log.
	if hasKeyUnder(table, clientAlarmPrefix) {
		return meta.Changes{corrupt: "", noSpace: ""}
	}
	return agreetest.Pick(t, "changes",
		meta.Changes{rulesKey: "on"},
		meta.Changes{rulesKey: "on", etcdSizesKey: "on"},
		meta.Changes{meta.FenceKey: strconv.FormatUint(table.AuthGeneration()+1, 10)},
		meta.Changes{corrupt: "raised"},
		meta.Changes{noSpace: "raised"},
	)
}
