//go:build extended

package replicatedtest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// runUneven runs f once no node can allocate its next segment. Node 1 leads, and the
// segments of node i have kibibytes[i-1] KiB. A log lacks a segment after one segment's
// worth of commands, and is full after one and a half.
func runUneven(t *testing.T, kibibytes []int64, f func(*filling)) {
	for _, l := range logs {
		t.Run(l.name, func(t *testing.T) {
			config := replicatedtest.Config{Nodes: len(kibibytes), App: newCounter, Change: func(c *replicated.Config) {
				c.Log = l.log
				c.SegmentBytes = kibibytes[c.ID-1] << 10
			}}
			replicatedtest.Run(t, config, func(t *testing.T, cluster *replicatedtest.Cluster) {
				c := &filling{T: t, Cluster: cluster}
				var ids []machine.NodeID
				for i := range kibibytes {
					ids = append(ids, machine.NodeID(i+1))
				}
				require.NoError(t, c.Node(c.Leader()).Transfer(limited(t, 10*time.Second), 1))
				time.Sleep(time.Second) // the next segments are prepared

				c.fill(ids...)
				for !c.allLackASegment(ids) {
					require.Less(t, c.sum, 200, "the logs do not fill")
					require.NoError(t, c.add(c.Node(1)))
				}
				time.Sleep(2 * time.Second) // they announce their room
				require.EqualValues(t, 1, c.Leader())
				f(c)

				for _, id := range ids {
					c.Disk(id).Limit(0)
				}
				time.Sleep(20 * time.Second)
				require.NoError(t, c.add(c.Node(1)))
				c.Crash(1)
				c.Start(1)
				time.Sleep(20 * time.Second)
				for _, id := range ids {
					c.requireSum(id)
					require.Empty(t, c.problems(id))
				}
			})
		})
	}
}

func (c *filling) status(id machine.NodeID) replicated.Status {
	s, err := c.Node(id).Status()
	require.NoError(c, err)
	return s
}

func (c *filling) allLackASegment(ids []machine.NodeID) bool {
	for _, id := range ids {
		if c.status(id).Log.Problem == "" {
			return false
		}
	}
	return true
}

// requireRefusalsInOneTerm checks that refused commands move leadership no further.
func (c *filling) requireRefusalsInOneTerm(command string) {
	term := c.status(1).Term
	for range 10 {
		_, err := c.Node(1).Do(limited(c.T, 10*time.Second), command)
		require.ErrorIs(c, err, replicated.ErrLogFull)
		time.Sleep(2 * time.Second)
	}
	require.Equal(c, term, c.status(1).Term)
}

func TestAFullLeaderHandsOverToAVoterThatOnlyLacksItsNextSegment(t *testing.T) {
	for name, kibibytes := range map[string][]int64{
		"three voters": {400, 500, 500},
		"five voters":  {400, 450, 500, 500, 500},
	} {
		t.Run(name, func(t *testing.T) {
			runUneven(t, kibibytes, func(c *filling) {
				before := c.status(1).LeaderChanges
				_ = c.addUntilRefused(c.Node(1))
				last := machine.NodeID(len(kibibytes))
				require.True(c, c.status(last).Log.Full, "writes were refused while a majority had room")
				minority := uint64(len(kibibytes) / 2)
				require.LessOrEqual(c, c.status(1).LeaderChanges-before, minority)
				c.requireRefusalsInOneTerm(addOne)
			})
		})
	}
}

func TestALargeCommandMovesLeadershipOnlyIfAQuorumHasRoomForIt(t *testing.T) {
	large := strings.Repeat("0", 280_000) + "1" // it fits only into the rest of a segment of 500 KiB
	t.Run("a majority has room", func(t *testing.T) {
		runUneven(t, []int64{400, 400, 500, 500, 500}, func(c *filling) {
			// The session retries several times during the transfer.
			for id := machine.NodeID(2); id <= 5; id++ {
				c.Network.Delay(replicatedtest.Host(1), replicatedtest.Host(id), 20*time.Millisecond, 20*time.Millisecond)
			}
			before := c.status(1).LeaderChanges
			_, err := c.Node(1).Do(limited(c.T, 10*time.Second), large)
			require.NoError(c, err)
			c.sum++
			require.Equal(c, before+1, c.status(1).LeaderChanges)
		})
	})
	t.Run("a minority has room", func(t *testing.T) {
		runUneven(t, []int64{400, 400, 500}, func(c *filling) {
			c.requireRefusalsInOneTerm(large)
			require.NoError(c, c.add(c.Node(1)), "a smaller command fits")
		})
	})
}
