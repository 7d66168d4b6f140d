// Package processes runs a counter as three real processes under the faults of
// package processtest, for Tenet's own tests. The checks are:
//
//   - A node never loses an update that it has acknowledged.
//   - After all faults heal, all nodes converge on one value. It is the sum of the
//     acknowledged updates and of some with unknown outcome.
//
// A program that calls [Evidence] must begin with processtest.Main.
//
// Deprecated: This package exists only to test Tenet itself. To test your own
// servers under faults, use [github.com/tenet-go/tenet/faulttest].
package processes

import (
	"context"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/services/counter"
)

// Evidence runs a counter as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return config.Evidence(ctx, o) }

var config = faultrun.Describe("counter", counter.Description, nil)
