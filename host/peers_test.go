package host

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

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
		folder := slowDirectory{storage.Folder(), s}
		known, _ := readAcquaintances(folder) // the disk is empty
		addresses, _ := readDirectory(folder, &Config{})
		var all sched.WaitGroup
		for i := range 2 * peers { // two directories claim each ID
			all.Go(s, func() {
				if id, number := machine.NodeID(i/2+1), [16]byte{byte(i)}; known.admit(id, number) == nil {
					admitted[id] = append(admitted[id], fmt.Sprintf("%x", number))
					addresses.Introduce(id, "address")
				}
			})
		}
		all.Wait(s)
	}))
	require.LessOrEqual(t, simulation.Elapsed(), 5*time.Second)
	storage.Crash()
	stored, err := readTable(storage.Folder(), peersFile)
	require.NoError(t, err)
	require.Len(t, stored, peers)
	for id, number := range stored {
		require.Equal(t, []string{number}, admitted[id])
	}
	stored, err = readTable(storage.Folder(), addressesFile)
	require.NoError(t, err)
	require.Len(t, stored, peers)
}
