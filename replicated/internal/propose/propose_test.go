package propose

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/fake"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

func TestPropose(t *testing.T) {
	for name, test := range map[string]struct {
		outcome rsm.Kind
		stops   bool
		err     error
		takes   time.Duration
	}{
		"applied":                 {outcome: rsm.Applied},
		"refused":                 {outcome: rsm.NotApplied, takes: backoff.Pause},
		"lost":                    {outcome: rsm.Unknown},
		"lost, as the node stops": {outcome: rsm.Unknown, stops: true, err: lifecycle.ErrClosed},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := fake.NewNode()
			n.Elect(1, 1)
			priority := proposal.Priority{Deadline: time.Now().Add(time.Hour), Urgent: true}
			p := New(nil, Config{Life: n.Life, Views: n.Views, Large: new(proposal.LargeCommands), Send: func(b *proposal.Batch) {
				require.Equal(t, priority.Deadline, b.Deadlines[0], name)
				require.True(t, b.Urgent, name)
				if test.stops {
					n.Stop()
				}
				b.Settle(0, rsm.Outcome{Kind: test.outcome})
			}})
			begun := time.Now()
			o, err := p.Propose(t.Context(), "entry", priority)
			require.Equal(t, test.outcome, o.Kind, name)
			require.ErrorIs(t, err, test.err, name)
			require.Equal(t, test.takes, time.Since(begun), name)
		})
	}
}
