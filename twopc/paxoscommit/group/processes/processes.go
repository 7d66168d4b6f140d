// Package processes runs Paxos Commit as three real processes under the faults
// of package processtest, for Tenet's own tests. Each transaction has branches
// at up to three nodes. The checks are:
//
//   - Each transaction is committed at all its participants, or at none.
//   - Clients and resource managers see the same outcome.
//   - After all faults heal, no lock is held, and the nodes forget all transactions.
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
	"github.com/tenet-go/tenet/internal/harness/services/paxoscommit"
)

// Evidence runs Paxos Commit as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return config.Evidence(ctx, o) }

var config = describe()

func describe() faultrun.Config {
	c := faultrun.Describe("paxoscommit", paxoscommit.Description, service.Settings{"election-timeout": "200ms", "clients": "2", "think": "30ms"})
	c.Time, c.DeepTime = 4*time.Second, 5*time.Minute
	return c
}
