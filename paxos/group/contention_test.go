package group_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
)

// A disk and a network as in one room: a write takes 1 ms, and a message 0.2 to 0.4
// ms. So a ballot takes 4 to 5 ms, and a request that nobody disturbs has one ballot.
const (
	busyTime                = 10 * time.Second
	longestWrite            = 2 * time.Millisecond // and the shortest takes a quarter of it
	leastTravel, mostTravel = 100 * time.Microsecond, 500 * time.Microsecond
)

// timedFolder is a folder whose files take some time to write.
type timedFolder struct {
	disk.Folder
	writes *atomic.Int64
}

type timedFile struct {
	disk.File
	writes *atomic.Int64
}

func (f timedFolder) Create(name string) (disk.File, error) {
	file, err := f.Folder.Create(name)
	return timedFile{file, f.writes}, err
}

func (f timedFolder) Open(name string) (disk.File, error) {
	file, err := f.Folder.Open(name)
	return timedFile{file, f.writes}, err
}

func (f timedFolder) Sub(name string) (disk.Folder, error) {
	folder, err := f.Folder.Sub(name)
	return timedFolder{folder, f.writes}, err
}

func (f timedFile) Sync() error {
	if longest := f.writes.Load(); longest > 0 {
		time.Sleep(time.Duration(longest/4 + rand.Int64N(longest*3/4)))
	}
	return f.File.Sync()
}

// newTimedCluster is newCluster for a test that makes writes take time.
func newTimedCluster(t *testing.T) *cluster {
	// Some syncs hold a mutex. If a goroutine blocked on it, virtual time would stop.
	// One that is already blocked stays so, which is why this comes before the start.
	sched.PollLocks.Store(true)
	t.Cleanup(func() { sched.PollLocks.Store(false) })
	return newCluster(t)
}

// TestContention lets clients at different nodes read and update an old register, whose
// rounds are high, and bounds what that costs. The bounds are some times what is seen:
// TENET_FULL=1 go test -run Contention -v prints it.
func TestContention(t *testing.T) {
	sample.Deep(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTimedCluster(t)
		defer c.close()
		var registers []*group.Register[int]
		for id := machine.NodeID(1); id <= 3; id++ {
			registers = append(registers, register[int](c, id))
			require.NoError(t, registers[id-1].Join(t.Context()))
			for other := range peers {
				c.network.Delay(fmt.Sprintf("node%d", id), fmt.Sprintf("node%d", other), leastTravel, mostTravel)
			}
		}
		time.Sleep(time.Second) // all are connected
		c.writes.Store(int64(longestWrite))
		defer c.writes.Store(0)
		for _, load := range []struct {
			clients int
			pause   time.Duration // from one request to the next, which all begin at once
			most    time.Duration // for 99 % of the requests, or for all if there is a pause
		}{
			{1, 0, 20 * time.Millisecond},
			{2, 0, 50 * time.Millisecond},
			{3, 0, 50 * time.Millisecond},
			{2, time.Second, 300 * time.Millisecond},
			{3, time.Second, 600 * time.Millisecond},
		} {
			var all sync.WaitGroup
			times := make([][2][]time.Duration, load.clients)
			for i := range times {
				all.Go(func() { times[i] = use(t, registers[i], load.pause) })
			}
			all.Wait()
			for i, of := range times {
				require.Greater(t, len(of[0]), len(times[0][0])/20, "client %d is shut out by others", i+1)
				require.Greater(t, len(times[0][0]), len(of[0])/20, "client 1 is shut out by others")
			}
			for kind, name := range []string{"reads", "updates"} {
				var took []time.Duration
				for _, of := range times {
					took = append(took, of[kind]...)
				}
				slices.Sort(took)
				median, most, worst := took[len(took)/2], took[len(took)*99/100], took[len(took)-1]
				t.Logf("%d clients, pause %v: %d %s, median %v, 99%% %v, worst %v", load.clients, load.pause, len(took), name, median, most, worst)
				require.Less(t, median, 40*time.Millisecond)
				if load.pause > 0 {
					most = worst
				}
				require.Less(t, most, load.most)
			}
		}
	})
}

// use reads and updates a register by turns, and returns how long each took.
func use(t *testing.T, r *group.Register[int], pause time.Duration) (took [2][]time.Duration) {
	begin := time.Now()
	timed := func(kind int, request func() error) {
		if pause > 0 {
			time.Sleep(pause - time.Since(begin)%pause)
		}
		asked := time.Now()
		require.NoError(t, request())
		took[kind] = append(took[kind], time.Since(asked))
	}
	for time.Since(begin) < busyTime+100*pause {
		timed(0, func() error { _, err := r.Read(t.Context()); return err })
		timed(1, func() error { return r.Update(t.Context(), func(n int) (int, error) { return n + 1, nil }) })
	}
	return took
}
