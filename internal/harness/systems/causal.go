package systems

import (
	"context"
	"math/big"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/causal/group"
)

// Causal is package kv/causal/group. It checks causal consistency and
// convergence, for sessions that move between nodes and for clients that stay
// at one.
var Causal = &sim.System{
	Name: "causal",
	Settings: []sim.Setting{
		sim.Choice("message-bytes", "0 64 256"), sim.Choice("log-bytes", "0 128 2048"), sim.Choice("hold-bytes", "0 0 512"),
	},
	Faults: []string{"corruption"},
	New: func(w *sim.World) sim.Service {
		r, election := &siblingRun{hosted: newHosted[kv.Weak](w)}, w.Duration("election-timeout")
		sessions := make([]kv.Session, 4)
		pasts := make([]big.Int, len(sessions)+len(w.Machines)) // of each session, and then of each node
		return r.service(func(_ *sim.Process, h *host.Host) (kv.Weak, error) {
			return group.Start(h, group.Config{
				Interval: election / 5, Patience: 2 * election,
				MessageBytes: w.Int("message-bytes"), LogBytes: w.Int("log-bytes"), HoldBytes: w.Int("hold-bytes"),
			})
		}, func(ctx context.Context, p *sim.Process, store kv.Weak) error {
			if i := p.Rand().IntN(2 * len(sessions)); i < len(sessions) {
				return r.operate(kv.WithSession(ctx, &sessions[i]), p, store, &pasts[i])
			}
			return r.operate(ctx, p, store, &pasts[len(sessions)+int(p.Machine.ID)-1])
		}, r.check)
	},
}
