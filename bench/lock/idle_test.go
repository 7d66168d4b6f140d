package bench

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

var idle = flag.Duration("idle", 0, "measure each row of the idle cost for this long")

// logged is a service with a replicated log.
type logged interface{ committed(*testing.T) uint64 }

func (e *etcd) committed(*testing.T) uint64 { return e.Leader.CommittedIndex() }

func (s *tenet) committed(t *testing.T) uint64 {
	status, err := s.Leader.Status()
	require.NoError(t, err)
	return status.Committed
}

// TestIdleCost prints the cost of an election in which nothing changes.
func TestIdleCost(t *testing.T) {
	if *idle == 0 {
		t.Skip("it needs -idle")
	}
	slog.SetDefault(slog.New(slog.DiscardHandler)) // warnings would interrupt the table
	fmt.Println("| waiting candidates | system | log entries per second | CPU, % of a core |\n|--:|---|--:|--:|")
	for _, candidates := range []int{0, 50, 500} {
		for _, system := range systems[:2] { // redsync has no queue
			t.Run(fmt.Sprint(system.name, candidates), func(t *testing.T) {
				s, clients := startedService(t, system.start, 1+candidates)
				defer campaign(t, clients)()
				entries, cpu := s.(logged).committed(t), drive.CPU()
				time.Sleep(*idle)
				entries, cpu = s.(logged).committed(t)-entries, drive.CPU()-cpu
				fmt.Printf("| %d | %s | %.1f | %.1f |\n", candidates, system.name, float64(entries)/idle.Seconds(), 100*cpu.Seconds()/idle.Seconds())
			})
		}
	}
}

// campaign lets the first client hold a lock, and the others wait until stop is
// called. They start one by one, so that their renewals are not aligned.
func campaign(t *testing.T, clients []locker) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	_, err := clients[0].lock(ctx, "one")
	require.NoError(t, err)
	var all sync.WaitGroup
	for _, c := range clients[1:] {
		all.Go(func() {
			_, err := c.lock(ctx, "one")
			assert.Error(t, ctx.Err(), "a candidate has stopped waiting: %v", err)
		})
		time.Sleep(ttl / 4 / time.Duration(len(clients)))
	}
	time.Sleep(time.Second)
	return func() {
		cancel()
		all.Wait()
	}
}
