// Package processes runs package bft/group as real processes under the faults of
// package processtest, for Tenet's own tests.
//
// Node 4 of four tells all lies of package grouptest. Each process also has a
// correct client. The checks are that calls are linearizable and applied once, and
// that every proof of equivocation is valid and accuses node 4.
//
// A program that calls [Evidence] must begin with processtest.Main.
//
// Deprecated: This package exists only to test Tenet itself. To test your own
// servers under faults, use [github.com/tenet-go/tenet/faulttest].
package processes

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/bft"
)

// Evidence runs four nodes, one of which lies, as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return config.Evidence(ctx, o) }

var config = describe("bft", grouptest.System.Description)

func describe(name string, d *service.Description) faultrun.Config {
	c := faultrun.Describe(name, d, service.Settings{
		bft.ClusterSetting: bft.FixedCluster, "faulty": "liar", "election-timeout": "100ms",
		"checkpoint-blocks": "16", // so that a restarted node needs a snapshot
	})
	c.Time = 4 * time.Second
	return c
}
