package directoryid

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/addresses"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// slowDirectory takes a virtual second for a sync.
type slowDirectory struct {
	disk.Folder
	s *sched.Scheduler
}

func (d slowDirectory) Scheduler() *sched.Scheduler { return d.s }

func (d slowDirectory) Sync() error {
	d.s.Sleep(time.Second)
	return d.Folder.Sync()
}

// Close waits for the handshakes, and would take a long queue for a stalled disk.
func TestNewPeersShareWrites(t *testing.T) {
	const peers = 100
	simulation, storage, admitted := sched.New(1), disktest.New(1), map[machine.NodeID][]string{}
	require.NoError(t, simulation.Run(func(s *sched.Scheduler) {
		dir := slowDirectory{storage.Folder(), s}
		known, _ := Open(s, dir, nil) // the disk is empty
		book, _ := addresses.Open(s, addresses.Config{Dir: dir})
		var all sched.WaitGroup
		for i := range 2 * peers { // two directories present each ID
			all.Go(s, func() {
				if id, number := machine.NodeID(i/2+1), [16]byte{byte(i)}; known.Admit(id, number) == nil {
					admitted[id] = append(admitted[id], fmt.Sprintf("%x", number))
					book.Introduce(id, "address")
				}
			})
		}
		all.Wait(s)
	}))
	require.LessOrEqual(t, simulation.Elapsed(), 5*time.Second)
	storage.Crash()
	stored, err := layout.ReadTable(storage.Folder(), layout.PeersFile)
	require.NoError(t, err)
	require.Len(t, stored, peers)
	for id, number := range stored {
		require.Equal(t, []string{number}, admitted[id])
	}
	stored, err = layout.ReadTable(storage.Folder(), layout.AddressesFile)
	require.NoError(t, err)
	require.Len(t, stored, peers)
}

func TestOnlyADepartedPeerCanBeForgotten(t *testing.T) {
	r, err := Open(nil, disktest.New(1).Folder(), nil)
	require.NoError(t, err)
	require.NoError(t, r.Admit(2, [16]byte{1}))
	r.Forget([]machine.NodeID{2}, func(forgotten []machine.NodeID) { require.Empty(t, forgotten) })
	require.ErrorContains(t, r.Admit(2, [16]byte{2}), ChangedText(2))

	r.Departed(2)
	r.Forget([]machine.NodeID{2}, func(forgotten []machine.NodeID) { require.Len(t, forgotten, 1) })
	require.NoError(t, r.Admit(2, [16]byte{2}))
}
