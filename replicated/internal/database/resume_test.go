package database

import (
	"fmt"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/applier"
	"github.com/tenet-go/tenet/replicated/internal/compare"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// memory is an application that has only records, and its Directory.
type memory struct {
	rsm.Persistent
	records    map[uint32]string
	incomplete bool
}

func (m *memory) Record(key uint32) (string, error) { return m.records[key], nil }
func (*memory) Discarded(uint64) (string, error)    { return "", nil }

func (m *memory) Commit(records []rsm.Record) error {
	for _, r := range records {
		m.records[r.Key] = r.Value
	}
	return nil
}

func (m *memory) ReadIncomplete(private.Key, uint64) (bool, error) { return m.incomplete, nil }

func (m *memory) SetIncomplete(_ uint64, incomplete bool) error {
	m.incomplete = incomplete
	return nil
}

// databaseOf returns a database that ends at index 1.
func databaseOf(t *testing.T, id host.Identity) *memory {
	m := &memory{records: map[uint32]string{}}
	replica, err := rsm.NewReplica(m, rsm.DefaultLimits)
	require.NoError(t, err)
	require.NoError(t, replica.Resume(string(newOwner(id, 1, ""))))
	replica.Pass(1)
	require.NoError(t, replica.Commit())
	return m
}

func identity(node machine.NodeID, directory byte) host.Identity {
	return host.Identity{Node: node, Nodes: []machine.NodeID{1, 2}, Folder: [16]byte{directory}}
}

func directoryIDs() map[machine.NodeID]string {
	return map[machine.NodeID]string{
		1: fmt.Sprintf("%x", identity(1, 1).Folder),
		2: fmt.Sprintf("%x", identity(2, 2).Folder),
	}
}

func TestResumeDecides(t *testing.T) {
	own := identity(1, 1)
	recovered := own
	recovered.Origin = "recovery"
	both := replog.Voters(1, 2)
	withCheckpoint := replog.State{Snapshot: machine.Blob{Index: 5, Size: uint64(len("tenet checkpoint\n"))}}
	withSnapshot := replog.State{Snapshot: machine.Blob{Index: 5, Size: 1000}}

	// If neither overwritten nor refused is set, the node resumes.
	for name, c := range map[string]struct {
		startup              Startup
		owner                host.Identity
		incomplete           bool
		overwritten, refused string
	}{
		"its own": {startup: Startup{Identity: own}, owner: own},
		"an interrupted restore": {
			startup: Startup{Identity: own, Members: both}, owner: own, incomplete: true, overwritten: "interrupted",
		},
		"an old copy, with a snapshot": {
			startup: Startup{Identity: own, Log: withSnapshot}, owner: own, overwritten: "an old copy",
		},
		"an old copy, with another member": {
			startup: Startup{Identity: own, Log: withCheckpoint, Members: both}, owner: own, overwritten: "an old copy",
		},
		"an old copy, alone": {
			startup: Startup{Identity: own, Log: withCheckpoint}, owner: own, refused: "an old copy",
		},
		"that of another member": {
			startup: Startup{Identity: own, Members: both}, owner: identity(2, 2), refused: "it belongs to node 2",
		},
		"that of a predecessor": {
			startup: Startup{Identity: identity(3, 3)}, owner: identity(2, 2), overwritten: "it belongs to node 2",
		},
		"that of another cluster": {
			startup: Startup{Identity: own, Log: withSnapshot}, owner: identity(1, 9), refused: "not a known replica",
		},
		"that of another cluster, after a restore": {
			startup: Startup{Identity: recovered, Log: withSnapshot}, owner: identity(1, 9), refused: "not a known replica",
		},
		"with the records that an interrupted restore has brought along": {
			startup: Startup{Identity: recovered, Log: withSnapshot}, owner: identity(1, 9), incomplete: true, overwritten: "interrupted",
		},
		"a copy from before a recovery": {
			startup: Startup{Identity: recovered, Members: both}, owner: own, refused: "before the cluster was recovered",
		},
	} {
		t.Run(name, func(t *testing.T) {
			app := databaseOf(t, c.owner)
			app.incomplete = c.incomplete
			a := applier.New(nil, applier.Config{Owner: struct{ applier.Owner }{}})
			var requested error
			d := New(nil, Config{
				GroupID:      1,
				Logger:       slog.New(slog.DiscardHandler),
				App:          app,
				Limits:       rsm.DefaultLimits,
				Applier:      a,
				Directory:    app,
				Hashes:       compare.New(nil, compare.Config{}),
				RequestState: func(why error) { requested = why },
			})
			c.startup.DirectoryIDs = directoryIDs
			err := d.Resume(&c.startup)
			switch {
			case c.refused != "":
				require.ErrorIs(t, err, ErrMismatch)
				require.ErrorContains(t, err, c.refused)
			case c.overwritten != "":
				require.NoError(t, err)
				require.ErrorContains(t, requested, c.overwritten)
				require.Zero(t, a.Reached())
				require.Equal(t, c.incomplete || c.startup.joins(), app.incomplete)
			default:
				require.NoError(t, err)
				require.NoError(t, requested)
				require.EqualValues(t, 1, a.Reached())
			}
		})
	}
}
