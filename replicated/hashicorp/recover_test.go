package hashicorp_test

import (
	"io"
	"log/slog"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/hashicorp"
)

// These tests follow "A lost majority" in docs/build/hashicorp.md.

// loseMajority stops all servers. Two keep their data, so that the steps for a
// further survivor are tested too: b lacks the last command of a.
func (f *fleet) loseMajority() (acknowledged []item) {
	require.NoError(f, f.b.Shutdown().Error())
	f.replicate(f.c)
	require.NoError(f, f.c.Shutdown().Error())
	require.NoError(f, f.a.Shutdown().Error())
	delete(f.disks, "c")
	return f.a.fsm.items()
}

func (f *fleet) dataOf(id string) replicated.Config {
	return replicated.Config{Folder: f.disks[id].Folder(), Logger: slog.New(slog.DiscardHandler)}
}

// startWith starts a server with a change of its usual configuration.
func (f *fleet) startWith(id string, change func(*hashicorp.Config)) *server {
	usual := f.adjust
	defer func() { f.adjust = usual }()
	f.adjust = func(c *hashicorp.Config) {
		if usual != nil {
			usual(c)
		}
		change(c)
	}
	return f.start(id, id)
}

// recoverA makes a the only server of a new cluster.
func (f *fleet) recoverA() {
	require.NoError(f, replicated.Recover(f.dataOf("a"), f.dataOf("b")))
	f.a = f.startWith("a", func(c *hashicorp.Config) {
		if c.Servers != nil {
			c.Servers = []raft.Server{named("a")}
		}
	})
	f.await(func() bool { return f.a.State() == raft.Leader })
}

func TestRecoveryFromALostMajority(t *testing.T) {
	emptyStore := func(c *hashicorp.Config) {
		c.Snapshots = raft.NewInmemSnapshotStore()
		c.UseSnapshotStore = true
	}
	for name, setup := range map[string]struct {
		listed bool
		adjust func(*hashicorp.Config)
	}{
		"Address":          {},
		"Servers":          {listed: true},
		"UseSnapshotStore": {adjust: emptyStore},
	} {
		t.Run(name, func(t *testing.T) {
			runAdjustedFleet(t, setup.listed, setup.adjust, func(f *fleet) {
				acknowledged := f.loseMajority()
				require.Error(f, replicated.Recover(f.dataOf("b"), f.dataOf("a")), "a has the more recent log")
				f.recoverA()

				delete(f.disks, "b")
				join := func(c *hashicorp.Config) { c.Node.Join = c.Servers != nil }
				f.b = f.startWith("b", join)
				f.c = f.startWith("c", join)
				require.NoError(f, f.a.AddVoter("b", f.b.Address, 0, 0).Error())
				require.NoError(f, f.a.AddVoter("c", f.c.Address, 0, 0).Error())
				f.replicate(f.b, f.c)
				require.Equal(f, acknowledged, f.c.fsm.items()[:len(acknowledged)])

				// The usual configuration works again.
				for _, s := range []*server{f.a, f.b, f.c} {
					require.NoError(f, s.Shutdown().Error())
				}
				f.a, f.b, f.c = f.start("a", "a"), f.start("b", "b"), f.start("c", "c")
				f.elect()
				f.replicate(f.b, f.c)
				require.Equal(f, []raft.Server{f.a.Server, f.b.Server, f.c.Server}, f.a.GetConfiguration().Configuration().Servers)
			})
		})
	}
}

// The habits of hashicorp/raft, and the general steps of replicated.Recover, lead to these.
func TestWrongStepsOfARecoveryAreRefused(t *testing.T) {
	t.Run("a survivor keeps its data", func(t *testing.T) {
		runFleet(t, false, func(f *fleet) {
			f.loseMajority()
			f.recoverA()
			f.b = f.start("b", "b")
			require.ErrorContains(f, f.a.AddVoter("b", f.b.Address, 0, 0).Error(), "the data of another cluster")
		})
	})
	t.Run("each survivor is recovered", func(t *testing.T) {
		runFleet(t, false, func(f *fleet) {
			f.loseMajority()
			f.recoverA()
			require.NoError(f, replicated.Recover(f.dataOf("b")))
			f.b = f.start("b", "b")
			require.ErrorContains(f, f.a.AddVoter("b", f.b.Address, 0, 0).Error(), "the data of another cluster")
		})
	})
	t.Run("an empty server has Servers without Join", func(t *testing.T) {
		runFleet(t, true, func(f *fleet) {
			f.loseMajority()
			f.recoverA()
			_, err := f.tryStart("c", "c")
			require.ErrorContains(f, err, "two clusters have the same name")
		})
	})
}

// recoveredSurvivors returns the stores of two of five servers of hashicorp/raft,
// after RecoverCluster with the first few as voters. The second has two commands,
// and the first only one.
func recoveredSurvivors(t *testing.T, voters int) (survivors []hashicorp.Stores) {
	all := []raft.Server{named("a"), named("b"), named("c"), named("d"), named("e")}
	config := raft.DefaultConfig()
	config.LogOutput = io.Discard
	_, transport := raft.NewInmemTransport("")
	for i, s := range all[:2] {
		config.LocalID = s.ID
		logs := raft.NewInmemStore()
		snapshots := raft.NewInmemSnapshotStore()
		require.NoError(t, raft.BootstrapCluster(config, logs, logs, snapshots, transport, raft.Configuration{Servers: all}))
		for n := range i + 1 {
			require.NoError(t, logs.StoreLog(&raft.Log{Index: uint64(2 + n), Term: 1, Data: []byte("command")}))
		}
		require.NoError(t, raft.RecoverCluster(config, &list{}, logs, logs, snapshots, transport, raft.Configuration{Servers: all[:voters]}))
		survivors = append(survivors, hashicorp.Stores{ID: s.ID, Logs: logs, Snapshots: snapshots})
	}
	return survivors
}

func TestImportAfterALostMajority(t *testing.T) {
	_, err := hashicorp.Import(io.Discard, &list{}, recoveredSurvivors(t, 5)...)
	require.ErrorContains(t, err, "with only those as voters")

	imported := &list{}
	_, err = hashicorp.Import(io.Discard, imported, recoveredSurvivors(t, 2)...)
	require.NoError(t, err)
	require.Len(t, imported.items(), 2, "the commands of the most recent log")
}
