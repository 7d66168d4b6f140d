package host_test

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/machine"
)

// foundBehindAPartition starts node 1 alone on an empty disk, where no member reaches it.
func (s *site) foundBehindAPartition() {
	s.network.Isolate("node1")
	require.NoError(s, s.open(s.empty(1, 1)))
}

// crash restarts the machine of a node without a last write to its disk.
func (s *site) crash(id machine.NodeID) {
	c := s.configs[id]
	image, err := corrupt.Read(c.Folder)
	require.NoError(s, err)
	s.network.Crash(fmt.Sprint("node", id))
	s.stop(id)
	c.Folder = disktest.New(1).Folder()
	require.NoError(s, image.Write(c.Folder))
	s.configs[id] = c
}

func TestAWipedFounderStopsWhenItsClusterReachesIt(t *testing.T) {
	stories := map[string]func(*site){
		"a partition of an hour": func(s *site) {
			s.stop(1)
			settle()
			s.foundBehindAPartition()
			time.Sleep(time.Hour)
		},
		"it returns before the members notice its loss": func(s *site) {
			s.network.Isolate("node1")
			s.stop(1)
			time.Sleep(100 * time.Millisecond)
			s.foundBehindAPartition()
			settle()
		},
		"the members restart meanwhile": func(s *site) {
			s.stop(1)
			settle()
			s.foundBehindAPartition()
			s.stop(2, 3)
			s.restart(2, 3)
		},
		"all nodes are stopped, and it is the first to return": func(s *site) {
			time.Sleep(time.Minute)
			s.stop(2, 3, 1)
			time.Sleep(time.Second)
			s.foundBehindAPartition()
			s.restart(2, 3)
		},
	}
	for name, story := range stories {
		t.Run(name, func(t *testing.T) {
			onSite(t, func(s *site) {
				s.found(3, 1, 2, 3)
				story(s)
				s.network.Rejoin("node1")
				settle()
				require.ErrorContains(s, s.hosts[1].Err(), "was their member before")
				s.stopped(host.ErrTwoClusters, 1)

				s.stop(3)
				require.ErrorIs(s, s.open(s.configs[1]), host.ErrTwoClusters, "its cluster has no quorum")
				s.stop(2)
				require.ErrorIs(s, s.open(s.configs[1]), host.ErrTwoClusters, "its cluster is silent")
			})
		})
	}
}

// A cluster of several founders does not store that it still sees a member.
func TestMembersThatHaveCrashedDoNotKnowWhenTheyLastSawANode(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1, 2, 3)
		time.Sleep(time.Minute)
		s.crash(2)
		s.crash(3)
		s.stop(1)
		s.found(1, 1)
		s.restart(2, 3)
		require.Contains(s, s.problems(1), "nodes [2 3] belong to another cluster")
		s.stop(1, 2, 3)
	})
}

func TestAWipedFounderContinuesAsItsErrorSays(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 1, 2, 3)
		s.stop(1)
		settle()
		s.foundBehindAPartition()
		s.network.Rejoin("node1")
		settle()
		s.stopped(host.ErrTwoClusters, 1)

		c := s.configs[1]
		c.Listen = "node1:2"
		c.Peers[1] = c.Listen
		require.ErrorContains(s, s.open(c), "tenet node unblock --dir DIR wiped")
		require.NoError(s, datadir.ForgetRivals(c.Folder))
		s.restart(1)
		s.stop(1)
		s.restart(1)
		require.Empty(s, s.problems(1))

		joiner := dynamic(s.network, 4, 1)
		joiner.Peers[1] = c.Listen
		require.NoError(s, s.open(joiner))
		s.meet(4, 1)
		s.stop(1, 2, 3, 4)
	})
}

// refusalLog notes whether a node has logged a handshake that failed for other settings.
type refusalLog struct {
	slog.Handler
	refused *atomic.Bool
}

func (refusalLog) Enabled(context.Context, slog.Level) bool { return true }

func (l refusalLog) WithAttrs([]slog.Attr) slog.Handler { return l }

func (l refusalLog) Handle(_ context.Context, record slog.Record) error {
	record.Attrs(func(a slog.Attr) bool {
		if strings.Contains(a.Value.String(), "refused: other settings") {
			l.refused.Store(true)
		}
		return true
	})
	return nil
}

// Node 1 has run alone, and gets a list of three Peers. All three start together, and
// node 1 loses power a few milliseconds after its first handshake.
func TestNodesThatHaveRefusedASoleVoterFoundNoOtherCluster(t *testing.T) {
	for lifetime := time.Duration(0); lifetime < 30*time.Millisecond; lifetime += 2 * time.Millisecond {
		onSite(t, func(s *site) {
			s.listThree()
			for _, other := range []string{"node2", "node3"} {
				s.network.Host(other) // Isolate cuts only the links to hosts that exist
				s.network.Delay("node1", other, time.Millisecond, time.Millisecond)
				s.network.Delay(other, "node1", time.Millisecond, time.Millisecond)
			}
			// The first surveys of all three find nothing.
			s.network.Isolate("node1")
			var refused [4]atomic.Bool
			for _, id := range []machine.NodeID{2, 3} {
				c := s.empty(id, 3)
				c.Logger = slog.New(refusalLog{Handler: slog.DiscardHandler, refused: &refused[id]})
				require.NoError(s, s.open(c))
			}
			require.NoError(s, s.open(s.configs[1]))
			s.network.Rejoin("node1")
			for !refused[2].Load() && !refused[3].Load() {
				time.Sleep(100 * time.Microsecond)
			}
			time.Sleep(lifetime)
			s.network.Isolate("node1")
			s.stop(1)
			settle()

			for _, id := range []machine.NodeID{2, 3} {
				if refused[id].Load() {
					require.ErrorIs(s, s.hosts[id].Err(), host.ErrTwoClusters, "node %d after %v", id, lifetime)
					s.stopped(host.ErrTwoClusters, id)
					settle()
					require.ErrorIs(s, s.open(s.configs[id]), host.ErrTwoClusters)
				}
			}
		})
	}
}

// Nodes 2 and 3 have run without node 1, which was founded alone by mistake.
func TestAYoungerSoleVoterStopsNoClusterByItsHandshake(t *testing.T) {
	onSite(t, func(s *site) {
		s.found(3, 2, 3)
		s.network.Isolate("node1")
		s.listThree()
		require.NoError(s, s.open(s.configs[1]))
		s.network.Rejoin("node1")
		settle()
		s.stopped(host.ErrTwoClusters, 1)
		s.stop(2, 3)
	})
}
