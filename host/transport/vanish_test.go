package transport

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// A peer loses power. The other nodes are not told, and everything that they
// send to it is lost.
func TestScenarioH27_APeerThatVanishedIsNoticed(t *testing.T) {
	for name, load := range map[string]string{"idle": "", "with writes that wait": strings.Repeat("x", 1<<20)} {
		t.Run(name, func(t *testing.T) {
			simulate(t, 3, func(t *testing.T, c *cluster) {
				c.start(1, 2, 3)
				require.True(t, c.nodes[1].Stats()[2].Connected)
				c.net.Crash("n2")
				require.NoError(t, c.nodes[2].Close())
				before := time.Now()
				c.send(1, 2, load)
				c.send(1, 3, "to another")
				require.Zero(t, time.Since(before), "sending does not block")
				require.Equal(t, []string{"1 on 0: to another"}, c.received(3))
				time.Sleep((silentIntervals + 1) * defaultKeepAlive)
				s := c.nodes[1].Stats()[2]
				require.False(t, s.Connected)
				require.ErrorContains(t, s.LastError, "nothing received for 4s")

				c.start(2)
				c.received(2)
				c.send(1, 2, "welcome back")
				require.Equal(t, []string{"1 on 0: welcome back"}, c.received(2))
			})
		})
	}
}

// A peer whose handler never returns keeps its connection alive, but reads
// nothing. A write to it ends, and messages are not kept forever.
func TestScenarioH27_WritesToAPeerThatReadsNothingEnd(t *testing.T) {
	t.Run("with a window", func(t *testing.T) { writeToStuckPeer(t, ours) })
	t.Run("without one", func(t *testing.T) { writeToStuckPeer(t, asGuarded) })
}

func writeToStuckPeer(t *testing.T, v versions) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		stuck := c.config(2)
		gate := make(chan struct{})
		defer close(gate)
		stuck.Handler = &gated{c.inbox[2], gate}
		c.versions = v
		c.run(stuck)
		c.start(1)
		c.send(1, 2, "wait")
		c.send(1, 2, strings.Repeat("x", 1<<20))
		time.Sleep(writeTimeout - time.Second)
		require.True(t, c.nodes[1].Stats()[2].Connected)
		time.Sleep(2 * time.Second)
		require.False(t, c.nodes[1].Stats()[2].Connected)
		require.Equal(t, 1, c.log.count("retrying", "the peer has read nothing for 10s"))
		time.Sleep(time.Minute)
		require.ErrorIs(t, c.nodes[1].Stats()[2].LastError, Busy)
	})
}

// Connections from a vanished peer are ended too, so that its successor can
// connect.
func TestScenarioH27_ConnectionsFromAVanishedPeerEnd(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.start(1, 2)
		c.net.Cut("n2", "n1")
		time.Sleep((silentIntervals + 1) * defaultKeepAlive)
		p := c.nodes[1].peers[2]
		p.mu.Lock()
		defer p.mu.Unlock()
		require.Zero(t, p.live)
	})
}

func TestScenarioH28_APeerIsFoundAtItsNewAddress(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.net.Name("db.example", "n2")
		one := c.config(1)
		one.Peers[2] = "db.example:7000"
		c.run(one)
		c.start(2)
		c.send(1, 2, "before")
		require.Equal(t, []string{"1 on 0: before"}, c.received(2))

		require.NoError(t, c.nodes[2].Close())
		moved := c.config(2)
		moved.Network = c.net.Host("elsewhere")
		c.run(moved)
		c.net.Name("db.example", "elsewhere")
		time.Sleep(2 * mostBackOff)
		c.send(1, 2, "after")
		require.Equal(t, []string{"1 on 0: after"}, c.received(2))
	})
}

// A handler that takes a minute for a message does not delay the messages of
// other peers, and does not end the connection.
func TestScenarioH36_ASlowHandlerIsNoVanishedPeer(t *testing.T) {
	simulate(t, 3, func(t *testing.T, c *cluster) {
		slow := c.config(1)
		gate := make(chan struct{})
		slow.Handler = &gated{c.inbox[1], gate}
		c.run(slow)
		c.start(2, 3)
		since := c.nodes[2].Stats()[1].Since
		c.send(2, 1, "wait")
		c.send(2, 1, "behind it")
		c.send(3, 1, "from another")
		require.Equal(t, []string{"3 on 0: from another"}, c.received(1))
		time.Sleep(time.Minute)
		require.Equal(t, since, c.nodes[2].Stats()[1].Since, "it is the same connection")
		close(gate)
		require.Equal(t, []string{"2 on 0: wait", "2 on 0: behind it"}, c.received(1))
	})
}

// gated is a Handler in which messages that say "wait" wait.
type gated struct {
	*inbox
	gate chan struct{}
}

func (g *gated) Message(from machine.NodeID, channel uint64, b []byte) {
	if string(b) == "wait" {
		<-g.gate
	}
	g.inbox.Message(from, channel, b)
}

func TestScenarioH38_CloseEndsInTimeAndLosesNothing(t *testing.T) {
	simulate(t, 3, func(t *testing.T, c *cluster) {
		c.start(1, 2, 3)
		c.net.Cut("n1", "n3")
		c.net.Delay("n1", "n2", 20*time.Millisecond, 50*time.Millisecond)
		for i := range 1000 {
			c.send(1, 2, fmt.Sprint(i))
			c.send(1, 3, strings.Repeat("x", 1000))
		}
		began := time.Now()
		require.NoError(t, c.nodes[1].Close())
		require.LessOrEqual(t, time.Since(began), DrainTimeout)
		got := c.received(2)
		require.Len(t, got, 1000)
		require.Equal(t, "1 on 0: 999", got[999])
		require.NoError(t, c.nodes[1].Close(), "again")
	})
}

// synctest fails if a goroutine is left when the test ends.
func TestScenarioH39_SendingAfterCloseDoesNothing(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.start(1, 2)
		require.NoError(t, c.nodes[1].Close())
		c.send(1, 2, "late")
		c.nodes[1].SendPart(2, 0, text("late"), 3, body("abc"))
		require.Empty(t, c.received(2))
		s := c.nodes[1].Stats()[2]
		require.Zero(t, s.Queued)
		require.Zero(t, s.Dropped)
	})
}

func TestScenarioH39_CloseWhileSending(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.start(1, 2)
		stop := make(chan struct{})
		for range 4 {
			go func() {
				for {
					select {
					case <-stop:
						return
					case <-time.After(time.Microsecond):
						c.send(1, 2, "x")
						c.nodes[1].SendPart(2, 0, text("x"), 3, body("abc"))
					}
				}
			}()
		}
		time.Sleep(time.Millisecond)
		require.NoError(t, c.nodes[1].Close())
		close(stop)
		synctest.Wait()
		require.NotEmpty(t, c.received(2))
	})
}

func TestAnIdlePeerHasNoConnectionForParts(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.start(1, 2)
		live := func() int {
			time.Sleep(time.Minute)
			p := c.nodes[1].peers[2]
			p.mu.Lock()
			defer p.mu.Unlock()
			return p.live
		}
		require.Equal(t, 3, live(), "messages in each direction, and express")
		c.nodes[1].SendPart(2, 0, text("part"), 1, body("x"))
		require.Equal(t, []string{"1 on 0: part with 1 bytes, x"}, c.received(2))
		require.Equal(t, 4, live())
	})
}

func TestQueuedPartsAreSentAfterAConnectionBreaks(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.start(1, 2)
		c.net.Slow("n1", "n2", 1<<20)
		for range 3 {
			c.nodes[1].SendPart(2, 0, text("large"), 1<<20, body(strings.Repeat("x", 1<<20)))
		}
		c.nodes[1].SendPart(2, 0, text("last"), 1, body("x"))
		for range 2 {
			time.Sleep(time.Second / 2)
			c.net.Reset("n1", "n2")
		}
		time.Sleep(time.Minute)
		require.Contains(t, c.received(2), "1 on 0: last with 1 bytes, x")
	})
}

// moved is a Directory in which only the fallback is right.
type moved struct{}

func (moved) Address(machine.NodeID) string     { return "n2:1" }
func (moved) Fallback(id machine.NodeID) string { return host(id) + ":7000" }
func (moved) Introduce(machine.NodeID, string)  {}

func TestPartsUseTheAddressThatMessagesReach(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		config := c.config(1)
		config.Peers, config.Directory = nil, moved{}
		c.run(config).Keep([]machine.NodeID{2})
		c.start(2)
		require.True(t, c.nodes[1].Stats()[2].Connected)
		c.nodes[1].SendPart(2, 0, text("part"), 1, body("x"))
		require.Equal(t, []string{"1 on 0: part with 1 bytes, x"}, c.received(2))
	})
}

// A message takes the place of a keep-alive frame, also for a peer with half the
// interval.
func TestSparseMessagesKeepAConnectionAlive(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		hasty := c.config(2)
		hasty.KeepAlive = defaultKeepAlive / 2
		c.run(hasty)
		c.start(1)
		for range 40 {
			c.send(1, 2, "x")
			time.Sleep(3*defaultKeepAlive + defaultKeepAlive/37)
		}
		require.Zero(t, c.log.count("nothing received"))
		require.NoError(t, c.nodes[1].Stats()[2].LastError)
	})
}
