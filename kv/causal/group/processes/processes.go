// Package processes runs the causal store as three real processes under the
// faults of package processtest, for Tenet's own tests. Client sessions carry
// their tokens from node to node. The checks are:
//
//   - The history of the sessions is causally consistent ([Judge]).
//   - After all faults heal and one node is killed, the others converge.
//   - After that node restarts, all nodes converge and serve every session.
//
// A program that calls [Evidence] must begin with processtest.Main.
//
// Deprecated: This package exists only to test Tenet itself. To test your own
// servers under faults, use [github.com/tenet-go/tenet/faulttest].
package processes

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/weak"
)

// Evidence runs the causal store as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return config.Evidence(ctx, o) }

var config = describe("causal", weak.CausalDescription)

func describe(name string, d *service.Description) faultrun.Config {
	// A node that misses a few writes needs a snapshot of several chunks.
	c := faultrun.Describe(name, d, service.Settings{"election-timeout": "200ms", "log-bytes": "4096", "message-bytes": "512", "clients": "2", "think": "20ms"})
	c.Time, c.DeepTime = 4*time.Second, 10*time.Minute
	return c
}
