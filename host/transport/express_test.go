package transport

import (
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// beat is a machine.Express. If it is partial, only "part" may overtake.
type beat struct {
	text
	partial bool
}

func (b beat) Express() (machine.Message, bool) {
	if b.partial {
		return text("part"), false
	}
	return b, true
}

func TestHeartbeatsOvertake(t *testing.T) {
	for name, test := range map[string]struct {
		peer    versions
		bytes   int
		partial bool
		want    string
	}{
		"whole":                      {ours, 1 << 20, false, "beat xxxx"},
		"part":                       {ours, 1 << 20, true, "part xxxx beat"},
		"no part on an idle link":    {ours, 1000, true, "xxxx beat"},
		"part behind socket buffers": {ours, 200_000, true, "xxxx part beat"}, // the simulated link is FIFO
		"behind a guard":             {asGuarded, 1 << 20, false, "beat xxxx"},
	} {
		for from, to := range map[machine.NodeID]machine.NodeID{1: 2, 2: 1} {
			t.Run(fmt.Sprint(name, " from ", from), func(t *testing.T) {
				simulate(t, 2, func(t *testing.T, c *cluster) {
					c.versions = test.peer
					c.start(to, from)
					c.net.Slow(host(from), host(to), 500_000)
					c.send(from, to, strings.Repeat("x", test.bytes))
					time.Sleep(time.Millisecond) // virtual
					c.nodes[from].Send(to, 0, beat{"beat", test.partial})
					time.Sleep(5 * time.Second)
					var got []string
					for _, m := range c.received(to) {
						got = append(got, m[len(m)-4:])
					}
					if test.bytes == 200_000 {
						require.ElementsMatch(t, strings.Fields(test.want), got)
					} else {
						require.Equal(t, strings.Fields(test.want), got)
					}
				})
			})
		}
	}
}

// Node 2 has a wrong address of node 1, which dials the express connection.
func TestNoHeartbeatsWithoutAConnectionForMessages(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		config := c.config(2)
		config.Peers[1] = "n1:7001"
		c.run(config)
		c.start(1)
		require.True(t, c.nodes[2].peer(1).expressUp.Load())
		c.nodes[2].Send(1, 0, beat{text: "beat"})
		require.Empty(t, c.received(1))
	})
}

func TestClientsOfOneKindAreLimited(t *testing.T) {
	simulate(t, 1, func(t *testing.T, c *cluster) {
		c.start(1)
		c.inbox[1].serve = func(_ string, conn net.Conn) {
			defer conn.Close()
			_, _ = io.Copy(io.Discard, conn)
		}
		dial := func(kind string) (net.Conn, error) {
			return Dial(t.Context(), c.net.Host("client"), "n1:7000", "test", kind, nil)
		}
		c.nodes[1].countClient("client", maxClients-1)
		last, err := dial("client")
		require.NoError(t, err)
		_, err = dial("client")
		require.ErrorIs(t, err, Busy)
		tool, err := dial("tool")
		require.NoError(t, err)
		require.NoError(t, errors.Join(tool.Close(), last.Close()))
		synctest.Wait()
		last, err = dial("client")
		require.NoError(t, err)
		require.NoError(t, last.Close())
	})
}

// At 64 KiB a second, the bytes stay in the buffers of the network for 4 s.
func TestTheBacklogCoversASlowLink(t *testing.T) {
	var b backlog
	written := time.Unix(0, 0)
	b.add(written, 256<<10)
	require.GreaterOrEqual(t, b.get(written.Add(4*time.Second)), congestedBytes)
	b.add(written, 1<<30)
	require.Zero(t, b.get(written.Add(16*time.Second)), "an idle link needs no second heartbeat")
}

func TestTheExpressQueueKeepsTheScaledBoundOfSendQueues(t *testing.T) {
	for divisor, bound := range map[int]int{1: 1 << 20, 1024: 64 << 10, 4096: 16 << 10} {
		largest := 0
		sim := sched.New(1)
		sim.Divisor = divisor
		sim.Observed = func(_ *sched.Scheduler, _ sched.Gauge, size int) {
			largest = max(largest, size)
		}
		err := sim.Run(func(rt *sched.Scheduler) {
			p := newPeer(&Transport{rt: rt}, 2, "")
			for range 2_000 { // twice the largest bound
				p.express.add(1, large(1_000))
			}
		})
		require.NoError(t, err)
		require.LessOrEqual(t, largest, bound, "divisor %d", divisor)
		require.Greater(t, largest, bound/2, "divisor %d", divisor)
	}
}
