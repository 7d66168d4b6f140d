package client

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// overloadedLog rejects every command that has a deadline.
type overloadedLog struct{ *replicated.Client }

func (l overloadedLog) Do(ctx context.Context, command string) (string, error) {
	if _, ok := ctx.Deadline(); ok {
		return "", fmt.Errorf("%w: %w", replicated.ErrNotApplied, replicated.ErrOverloaded)
	}
	return l.Client.Do(ctx, command)
}

func TestLeaseSurvivesOverload(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		lease, err := New(overloadedLog{c.Dial()}).Lease(t.Context(), 3*time.Second)
		require.NoError(t, err)
		time.Sleep(6 * time.Second) // virtual
		require.NoError(t, context.Cause(lease.Context()))
	})
}
