// Package processes runs the eventually consistent store as four real processes
// under the faults of package processtest, for Tenet's own tests. Each key has
// three replicas, and quorums are two. Clients at all nodes read keys, and
// replace or delete what they have read. The checks are:
//
//   - A read returns every value that was acknowledged before it began, unless a
//     client has tried to replace that value.
//   - A read returns no value that an acknowledged write replaced before the
//     read began, and none that was never written.
//   - After all faults heal, all nodes read the same values, and the disks hold
//     three entries per key with a value: no hints and no tombstones.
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

// Evidence runs the store as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return config.Evidence(ctx, o) }

var config = describe("eventual", weak.EventualDescription)

func describe(name string, d *service.Description) faultrun.Config {
	// Timeouts are short, so that short faults lead to hints and repairs.
	c := faultrun.Describe(name, d, service.Settings{"nodes": "4", "election-timeout": "200ms", "partitions": "8", "think": "20ms"})
	c.Time, c.DeepTime = 4*time.Second, 10*time.Minute
	return c
}
