package processes

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestTransfersAreAtomic(t *testing.T) { faultruntest.Holds(t, config, 2*time.Second) }

// forgetful is a manager that aborts what it is told to commit.
type forgetful struct{ *ledger }

func (f forgetful) Commit(t twopc.Txn, _ string) error { return f.Abort(t) }

var losesCommits = processtest.Register("node 3 loses its commits", func(s *processtest.Settings) (processtest.Node, error) {
	return start(s, func(l *ledger) group.Manager {
		if s.ID == 3 {
			return forgetful{l}
		}
		return l
	})
})

func TestAPlantedBugIsFound(t *testing.T) {
	faultruntest.Finds(t, config, 1, faultruntest.Bug{Program: losesCommits, Time: time.Millisecond, Violation: "or nowhere"})
}

func TestCompare(t *testing.T) {
	answers := []answer{committed, aborted, unknown}
	require.NoError(t, compare(answers, []string{"0", "0", ""}))
	require.NoError(t, compare(answers, []string{"0 2", "0", "2"}))
	for want, ledgers := range map[string][]string{
		"transfer 2 is committed at [1], expected at [1 3]": {"0 2", "0", ""},
		"transfer 0 was acknowledged":                       {"", "", ""},
		"was reported as aborted":                           {"0", "0 1", "1"},
		"no client requested":                               {"0", "0", "7"},
	} {
		require.ErrorContains(t, compare(answers, ledgers), want)
	}
}
