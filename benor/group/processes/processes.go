// Package processes runs decisions of package benor/group as real processes
// under faults, for Tenet's own tests. A program that calls [Evidence] must
// begin with processtest.Main.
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
	"github.com/tenet-go/tenet/internal/harness/services/benor"
)

// Evidence runs the check.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return check.Evidence(ctx, o) }

var check = describe("benor", benor.Description)

func describe(name string, d *service.Description) faultrun.Config {
	c := faultrun.Describe(name, d, service.Settings{"decisions": "32", "period": "60ms", "election-timeout": "250ms", "think": "50ms"})
	c.Time, c.DeepTime, c.Blackout = 2*time.Second, 30*time.Second, true
	return c
}
