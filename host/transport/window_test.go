package transport

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// Two connections share the queue of a link for a minute. The delay must not creep.
func TestLargeDataLeavesTheQueueOfALinkShort(t *testing.T) {
	for _, rate := range []int{70_000, 200_000} {
		t.Run(fmt.Sprint(rate), func(t *testing.T) {
			simulate(t, 2, func(t *testing.T, c *cluster) {
				c.start(1, 2)
				c.net.Slow("n1", "n2", rate)
				m, began := large(30*rate), time.Now()
				c.nodes[1].Send(2, 0, m)
				c.nodes[1].SendPart(2, 0, text("part"), uint64(len(m)), body(string(m)))
				for time.Since(began) < 45*time.Second {
					limit := 600 * time.Millisecond        // two initial windows take 470 ms
					if time.Since(began) < probeInterval { // the connections have not drained together yet
						limit = time.Second
					}
					require.Less(t, c.transfer(beat{text: "beat"}), limit)
					time.Sleep(50 * time.Millisecond)
				}
				time.Sleep(61*time.Second - time.Since(began))
				require.Len(t, c.received(2), 2, "the link was never idle")
			})
		})
	}
}

func TestTheWindowOpensAgainOnAPathThatHasBecomeLong(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.start(1, 2)
		c.transfer(large(1 << 20))
		const latency = 400 * time.Millisecond
		c.net.Delay("n1", "n2", latency, latency)
		c.net.Delay("n2", "n1", latency, latency)
		c.transfer(large(4 << 20)) // the window grows by an eighth of these bytes
		time.Sleep(time.Minute)
		require.Equal(t, latency, c.transfer(large(200_000)))
	})
}

func TestInvalidReceiptsAreRefused(t *testing.T) {
	w := &window{sent: 3 * unit, received: 1}
	for _, payload := range [][]byte{{0}, {1, 2, 16: 0}, {0, 1, 16: 0}, {0, 4, 16: 0}, {0, 2, 8: 0x80, 16: 0}} {
		require.Error(t, w.acknowledge(payload), "%v", payload)
	}
	require.NoError(t, w.acknowledge([]byte{0, 3, 16: 0}))
}

func TestFalseTimesInReceiptsKeepTheWindowInBounds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &window{began: time.Now(), size: initialWindow}
		random := rand.New(rand.NewPCG(1, 2))
		const written = 32 // units
		for range 1000 {
			room, err := w.take(time.Now(), written*unit)
			require.NoError(t, err)
			require.Positive(t, room)
			time.Sleep(time.Duration(random.IntN(3)) * targetDelay)
			receipt := binary.LittleEndian.AppendUint64([]byte{0}, uint64(w.sent/unit))
			require.NoError(t, w.acknowledge(binary.LittleEndian.AppendUint64(receipt, random.Uint64())))
			require.LessOrEqual(t, w.size, int64(2*written))
		}
	})
}

func TestAPeerWithoutReceiptsExchangesLargeMessages(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.versions = asGuarded
		c.start(1, 2)
		require.Zero(t, c.transfer(large(1<<20)))
		c.nodes[2].Send(1, 0, large(1<<20))
		require.Len(t, c.received(1), 1)
	})
}

func TestFramesThatAGuardDropsDoNotFillTheWindow(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.runGuarded(2, 1)
		c.runGuarded(1, 2)
		time.Sleep(2 * mostBackOff)
		c.nodes[1].Send(2, 1, large(100_000))
		c.send(1, 2, "next")
		require.Equal(t, []string{"1 on 0: next"}, c.received(2))
	})
}

// The window shrinks, and stays full for longer than writeTimeout.
func TestALinkThatBecomesSlowKeepsItsConnection(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.start(1, 2)
		c.net.Delay("n1", "n2", time.Millisecond, time.Millisecond)
		c.transfer(large(1 << 20))
		c.net.Slow("n1", "n2", 16_000)
		c.transfer(large(1 << 20))
		require.Zero(t, c.nodes[1].Stats()[2].Dropped)
	})
}

func TestAFullWindowTimesOutOnlyWithoutReceipts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &window{size: minWindow, sent: 100 * unit} // it has just shrunk
		wait := func(d time.Duration) (err error) {
			for began := time.Now(); err == nil && time.Since(began) < d; {
				_, err = w.reserve(time.Now(), unit)
			}
			return err
		}
		for units := range byte(4) {
			require.NoError(t, wait(writeTimeout/2))
			require.NoError(t, w.acknowledge([]byte{0, units + 1, 16: 0}))
		}
		require.ErrorIs(t, wait(writeTimeout), os.ErrDeadlineExceeded)
	})
}
