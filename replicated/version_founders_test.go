package replicated_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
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

func TestANewClusterHasTheVersionOfItsBuild(t *testing.T) {
	for name, log := range map[string]replicated.Log{"raft": replicated.Raft, "multipaxos": replicated.MultiPaxos} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s sums) {
				one, two := s.config(1, 1, 2), s.config(2, 1, 2)
				one.Log, two.Log = log, log
				first := s.startNewer(one)
				defer s.close(first, s.startNewer(two))
				result, err := first.DoVersion(t.Context(), 1, "5")
				require.NoError(t, err)
				require.Equal(t, "5", result)
			})
		})
	}
}

func TestAMemberThatIsDownDelaysAVersion(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		first := s.startNewer(s.config(1, 1, 2, 3))
		second := s.startNewer(s.config(2, 1, 2, 3))
		defer s.close(first, second)
		third := s.start(s.config(3, 1, 2, 3))
		s.add(first, "1", "1")
		s.close(third)
		for _, n := range []*replicated.Node{first, second} {
			_, err := n.DoVersion(t.Context(), 1, "1")
			require.ErrorIs(t, err, replicated.ErrVersion)
			require.ErrorContains(t, err, "node 3 runs version 0")
		}
	})
}
