package processes

import (
	"context"

	"github.com/tenet-go/tenet/internal/check/protocols/ccv"
	"github.com/tenet-go/tenet/linearizability/history"
)

// Judge returns an error unless it can show that a history of single reads and
// writes is causally consistent, with one order of all writes (causal.CCv). That
// includes the four session guarantees.
func Judge(ctx context.Context, h *history.History) error { return ccv.Check(ctx, h) }
