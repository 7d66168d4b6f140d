// Package processes runs cross-shard transactions on three real processes, with
// three shards each, under the faults of package processtest, for Tenet's own
// tests. The checks are:
//
//   - The histories of all workloads of package workload are strictly
//     serializable.
//   - After all faults heal, every node serves every workload. So a killed
//     process leaves no lock behind.
//   - Watches, leases, backups, and causal and eventual keys keep their guarantees.
//
// [Growth] checks the same while nodes join and leave, and shards split, merge
// and move. A program that calls either must begin with processtest.Main.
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
	"github.com/tenet-go/tenet/internal/harness/services/store"
)

// Evidence runs a sharded store as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return config.Evidence(ctx, o) }

var config = describe("shard", store.ClusterDescription)

func describe(program string, d *service.Description) faultrun.Config {
	c := faultrun.Describe(program, d, service.Settings{
		"shards": "3", "anomalies": "on", "election-timeout": "200ms", "txn-timeout": "400ms",
		"snapshot-bytes": "16384", // so that nodes start from snapshots
	})
	c.Time, c.Round = 4*time.Second, 20*time.Second
	return c
}
