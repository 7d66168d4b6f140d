// Package processes runs a group of failure detectors as four real processes
// under the faults of package processtest, for Tenet's own tests. The checks
// are:
//
//   - After a member is killed, all others report it dead.
//   - After it restarts, they report it alive, in a later incarnation.
//   - After all faults heal, all members report each other alive.
//
// The timeouts are generous, so that a slow machine causes no violation.
// [quality] measures detection speed.
//
// A program that calls [Evidence] must begin with processtest.Main.
//
// Deprecated: This package exists only to test Tenet itself. To test your own
// servers under faults, use [github.com/tenet-go/tenet/faulttest].
//
// [quality]: https://pkg.go.dev/github.com/tenet-go/tenet/detector/quality
package processes

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/detector"
)

// Evidence runs failure detectors as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return config.Evidence(ctx, o) }

var config = describe("detector", detector.Description)

func describe(name string, d *service.Description) faultrun.Config {
	// Four members leave two for indirect probes.
	c := faultrun.Describe(name, d, service.Settings{"nodes": "4", "election-timeout": "200ms", "think": "100ms"})
	// Each round ends with two crashes, which take about as long as its faults.
	c.Time, c.DeepTime, c.Round = time.Second, 30*time.Minute, 5*time.Second
	return c
}
