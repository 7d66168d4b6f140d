package replicated

import (
	"context"

	"github.com/tenet-go/tenet/internal/private"
)

// SettleDoubts is for Tenet's own services that read by other means than Query. It
// returns nil once each command that has ended with ErrUnknown is either committed,
// or will never be applied.
func (c *Client) SettleDoubts(ctx context.Context, _ private.Key) error {
	return c.remote.Doubts().Settle(ctx)
}

// InDoubt is for Tenet's own services. It reports whether SettleDoubts has anything
// to wait for.
func (c *Client) InDoubt(private.Key) bool { return c.remote.Doubts().Pending() }
