package transport

import (
	"fmt"
	"io"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// A peer that is connected reads nothing.
func TestScenarioH33_QueuesAreBoundedInBytes(t *testing.T) {
	const bound = 1 << 20
	for _, size := range []int{10, 1000, 100_000} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			simulate(t, 2, func(t *testing.T, c *cluster) {
				one := c.config(1)
				one.QueueBytes = bound
				c.run(one)
				c.start(2)
				c.net.Cut("n1", "n2")
				message := strings.Repeat("x", size)
				for range 2 { // the bytes of the first that the wire has taken leave room
					for range 2 * bound / size {
						c.send(1, 2, message)
					}
					synctest.Wait()
				}
				s := c.nodes[1].Stats()[2]
				require.LessOrEqual(t, s.Queued, bound)
				require.Greater(t, s.Queued, bound-2*size-100, "the bound is used")
				require.NotZero(t, s.Dropped)
				c.net.Heal("n1", "n2")
				time.Sleep(time.Second)
				after := c.nodes[1].Stats()[2]
				require.Zero(t, after.Queued)
				require.Equal(t, s.Dropped, after.Dropped)
				require.Len(t, c.received(2), int(after.Sent))
				require.Equal(t, uint64(2*(2*bound/size)), after.Sent+after.Dropped)
			})
		})
	}
}

func TestScenarioH33_PartsAreBoundedWithTheirBodies(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		one := c.config(1)
		one.QueueBytes = 10_000
		c.net.Cut("n1", "n2") // node 1 tries to connect, and keeps what waits meanwhile
		c.run(one)
		for range 100 {
			c.nodes[1].SendPart(2, 0, text("x"), 1000, body(strings.Repeat("x", 1000)))
		}
		require.Equal(t, uint64(91), c.nodes[1].Stats()[2].Dropped, "9 of 1000 bytes and a little more fit")
	})
}

// What waits for a peer that cannot be reached is old when it is back.
func TestQueuesForUnreachablePeersAreEmptied(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.start(1)
		c.send(1, 2, "old")
		time.Sleep(time.Hour)
		c.start(2)
		c.send(1, 2, "new")
		require.Equal(t, []string{"1 on 0: new"}, c.received(2))
	})
}

// slow takes some time for each message, and notes when an older one comes
// after a newer one.
type slow struct {
	*inbox
	t    *testing.T
	last map[uint64]int // by channel
	busy bool
}

func (s *slow) Message(_ machine.NodeID, channel uint64, b []byte) {
	if s.busy {
		s.t.Error("two messages of one peer are handled at once")
	}
	s.busy = true
	time.Sleep(10 * time.Millisecond)
	number, err := strconv.Atoi(string(b))
	if err != nil || number <= s.last[channel] {
		s.t.Errorf("%q came after %d, error %v", b, s.last[channel], err)
	}
	s.last[channel] = number
	s.busy = false
}

// Connections break while the peer still handles what came on them.
func TestScenarioH34_MessagesStayInOrder(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		random := rand.New(rand.NewPCG(1, 2))
		two := c.config(2)
		handler := &slow{inbox: c.inbox[2], t: t, last: map[uint64]int{}}
		two.Handler = handler
		c.net.Delay("n1", "n2", time.Millisecond, 20*time.Millisecond)
		c.run(two)
		c.start(1)
		const messages = 20_000
		for i := 1; i <= messages; i++ {
			c.nodes[1].Send(2, uint64(i%3), text(strconv.Itoa(i)))
			time.Sleep(time.Duration(random.IntN(10)) * time.Millisecond)
			if random.IntN(500) == 0 {
				c.net.Reset("n1", "n2")
			}
		}
		time.Sleep(time.Minute)
		synctest.Wait() // what the handler has written is read below
		require.Greater(t, handler.last[0], messages-500, "messages came until the end")
		require.NotZero(t, c.nodes[1].Stats()[2].Dropped+c.nodes[1].Stats()[2].Sent)
	})
}

// A snapshot goes over a slow link, from a disk that hangs in the end.
func TestScenarioH35_HeartbeatsDoNotWaitBehindParts(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.start(1, 2)
		c.net.Slow("n1", "n2", 1<<20)
		const size = 20 << 20
		c.nodes[1].SendPart(2, 0, text("snapshot"), size, body(string(make([]byte, size))))
		disk := make(chan struct{})
		works := sync.OnceFunc(func() { close(disk) })
		defer works()
		c.nodes[1].SendPart(2, 0, text("hangs"), 3, func() (io.ReadCloser, error) {
			<-disk
			return body("abc")()
		})
		parts := 0
		for range 60 {
			sent := time.Now()
			c.send(1, 2, "heartbeat")
			for s := ""; !strings.Contains(s, "heartbeat"); {
				select {
				case s = <-c.inbox[2].arrived:
				case <-time.After(10 * time.Second): // of virtual time
					t.Fatal("a heartbeat has not come")
				}
				if strings.Contains(s, "snapshot") {
					parts++
				}
			}
			require.Less(t, time.Since(sent), 300*time.Millisecond, "virtual time: as long as what is on the wire takes")
			time.Sleep(time.Second - time.Since(sent))
		}
		require.Equal(t, 1, parts)
		works()
		time.Sleep(2 * mostBackOff) // the peer has ended the silent connection
		c.nodes[1].SendPart(2, 0, text("next"), 3, body("abc"))
		time.Sleep(time.Second)
		require.Equal(t, []string{"1 on 0: next with 3 bytes, abc"}, c.received(2))
	})
}

func TestABusyQueueTakesOneMessageAboveItsLimit(t *testing.T) {
	q := newQueue(nil, 100)
	for _, m := range []text{"small", large(1000), large(1000), "small"} {
		q.add(0, m)
	}
	queued, _, dropped := q.counts()
	require.Greater(t, queued, 1000)
	require.EqualValues(t, 1, dropped)
}
