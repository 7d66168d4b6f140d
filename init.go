package tenet

import (
	"context"

	"github.com/tenet-go/tenet/replicated"
)

// Init creates the cluster of a service, through the initial member at address. All initial
// members must run, and be empty. A cluster whose addresses are all on loopback creates itself.
//
// Call it once for a deployment, and never in start-up code. See [replicated.Init].
func Init(ctx context.Context, address string, c replicated.ClientConfig) (replicated.Creation, error) {
	return replicated.Init(ctx, address, c)
}
