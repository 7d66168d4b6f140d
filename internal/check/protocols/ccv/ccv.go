// Package ccv checks the histories of the causal store, for Tenet's own tests.
// The model checks of the core and the tests of whole nodes share it.
package ccv

import (
	"context"
	"fmt"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/transaction/causal"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// Check returns an error unless it can show that a history of single reads and
// writes is causally consistent, with one order of all writes (causal.CCv). That
// includes the four session guarantees.
func Check(ctx context.Context, h *history.History) error {
	decoded, err := txn.Decode(h, txn.Options{Single: true})
	if err != nil {
		return err
	}
	result, err := causal.Check(ctx, decoded, causal.CCv, causal.Options{Memory: 256 << 20, WithoutHolds: true})
	switch {
	case err != nil:
		return err
	case result.Outcome == engine.Invalid:
		return fmt.Errorf("the history is not causally consistent: %s: %s", result.Violation.Anomaly, result.Violation.Sentence)
	case result.Outcome != engine.Valid:
		return fmt.Errorf("cannot decide whether the history is causally consistent: %s", result.Why)
	}
	return nil
}
