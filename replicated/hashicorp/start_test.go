package hashicorp_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/hashicorp"
)

// A program with a join handler knows only its own address when it starts.
func TestRestoredServersStartWithoutServers(t *testing.T) {
	runFleet(t, false, func(f *fleet) {
		var backup bytes.Buffer
		require.NoError(f, f.a.Node().Backup(f.Context(), &backup))
		servers := []raft.Server{named("a"), named("b"), named("c")}
		for _, s := range []*server{f.a, f.b, f.c} {
			require.NoError(f, s.Shutdown().Error())
			disk := disktest.New(1)
			f.disks[string(s.ID)] = disk
			config := hashicorp.Config{LocalID: s.ID, Servers: servers, Node: replicated.Config{Folder: disk.Folder()}}
			require.NoError(f, hashicorp.Restore(config, bytes.NewReader(backup.Bytes())))
		}
		f.a, f.b, f.c = f.start("a", "a"), f.start("b", "b"), f.start("c", "c")
		f.elect()
		f.replicate(f.b, f.c)
		require.Len(f, f.a.fsm.items(), 2)
		require.Equal(f, servers, f.b.GetConfiguration().Configuration().Servers)
	})
}

// On hashicorp/raft, a program has a heartbeat timeout to register its observer.
func TestAnObserverLearnsOfTheElectionOfASingleServer(t *testing.T) {
	for delay, want := range map[time.Duration]int{500 * time.Millisecond: 1, 5 * time.Second: 0} {
		runDiarists(t, func(t *testing.T, a, _ *diarist) {
			a.stop()
			a.start()
			time.Sleep(delay)
			require.Equal(t, raft.Leader, a.State())
			events := make(chan raft.Observation, 10)
			a.RegisterObserver(hashicorp.NewObserver(events, false, func(o *raft.Observation) bool {
				leader, ok := o.Data.(raft.LeaderObservation)
				return ok && leader.LeaderID == a.ID
			}))
			settle()
			require.Len(t, events, want)
		})
	}
}
