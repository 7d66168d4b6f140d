package replicated_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// newerSum is version 1 of sum.
type newerSum struct{ sum }

func (*newerSum) ApplicationVersion() uint64 { return 1 }

func (s sums) startNewer(c replicated.Config) *replicated.Node {
	s.t.Helper()
	n, err := replicated.Start(s.t.Context(), &newerSum{}, c)
	require.NoError(s.t, err)
	return n
}

func (s sums) close(nodes ...*replicated.Node) {
	s.t.Helper()
	for _, n := range nodes {
		require.NoError(s.t, n.Close(s.t.Context()))
	}
}

func TestAFounderThatNeverStartedDelaysNoVersion(t *testing.T) {
	for name, log := range map[string]replicated.Log{"raft": replicated.Raft, "multipaxos": replicated.MultiPaxos} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s sums) {
				config := func(id machine.NodeID) replicated.Config {
					c := s.config(id, 1, 2, 3)
					c.Log = log
					return c
				}
				first := s.startNewer(config(1))
				defer s.close(first, s.startNewer(config(2)))
				result, err := first.DoVersion(t.Context(), 1, "5")
				require.NoError(t, err)
				require.Equal(t, "5", result)

				late := config(3)
				require.ErrorIs(t, s.start(late).Wait(t.Context()), rsm.ErrOutdated)
				upgraded := s.startNewer(late)
				defer s.close(upgraded)
				s.add(upgraded, "1", "6")
			})
		})
	}
}

// Node 2 has never met node 3, but node 1 remembers it over a restart.
func TestAFounderThatOneMemberHasMetDelaysAVersion(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		one := s.config(1, 1, 2, 3)
		first := s.startNewer(one)
		third := s.start(s.config(3, 1, 2, 3))
		s.add(first, "1", "1")
		s.close(third, first)

		first = s.startNewer(one)
		second := s.startNewer(s.config(2, 1, 2, 3))
		defer s.close(first, second)
		for _, n := range []*replicated.Node{first, second} {
			_, err := n.DoVersion(t.Context(), 1, "1")
			require.ErrorIs(t, err, replicated.ErrVersion)
			require.ErrorContains(t, err, "node 3 has announced no version")
		}
	})
}

// Node 4 has announced its version, but is down and may have met node 5.
func TestAnAbsentFounderNeedsTheResponseOfEveryVoter(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		var nodes []*replicated.Node
		for id := range machine.NodeID(4) {
			nodes = append(nodes, s.startNewer(s.config(id+1, 1, 2, 3, 4, 5)))
		}
		defer s.close(nodes[:3]...)
		time.Sleep(10 * time.Second) // virtual
		s.close(nodes[3])
		_, err := nodes[0].DoVersion(t.Context(), 1, "1")
		require.ErrorContains(t, err, "but node 5 has announced no version")
	})
}

// Releases up to d16ed477 store no history.
func TestAClusterOfAnOldReleaseWaitsForAllFounders(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		one := s.config(1, 1, 2, 3)
		two := s.config(2, 1, 2, 3)
		first := s.start(one)
		second := s.start(two)
		s.add(first, "1", "1")
		s.close(first, second)
		require.NoError(t, metafile.Remove(one.Folder, "NODE-HISTORY"))
		require.NoError(t, metafile.Remove(two.Folder, "NODE-HISTORY"))

		first = s.startNewer(one)
		defer s.close(first, s.startNewer(two))
		_, err := first.DoVersion(t.Context(), 1, "1")
		require.ErrorIs(t, err, replicated.ErrVersion)
	})
}
