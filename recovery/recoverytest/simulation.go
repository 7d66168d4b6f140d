package recoverytest

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
)

var strategies = []vr.Strategy{vr.PrimaryBackup, vr.Chain, vr.Replay}

// tick is the unit of clocks in simulations.
const tick = 10 * time.Millisecond

// dense returns a cluster whose limits are reached with a few entries. Simulated clocks
// differ in speed by a factor of up to 16, which the fence allows for.
func dense(s vr.Strategy, nodes int) (*vr.Protocol, error) {
	return vr.New(vr.Config{
		Strategy: s, Nodes: bounds.Nodes(1, nodes), Timeout: 40 * tick, Detection: estimate.Fixed{Timeout: 10 * tick},
		Lease: tick, Fence: 17 * tick, MessageBytes: 128, PendingBytes: 256,
	})
}

func timing(t machine.Timer) (least, most time.Duration) { return timed.Timeout(t) }

var timed, _ = dense(vr.Chain, 1) // this configuration is valid

// Simulated returns a cluster with failure detection and the clients of package logtest.
// transfers lets operators ask for a hand-over at any time.
func Simulated(strategy vr.Strategy, nodes int, transfers bool) (*explore.System, error) {
	log, err := dense(strategy, nodes)
	if err != nil {
		return nil, err
	}
	w := logtest.Usual(log, nodes)
	w.Transfers = transfers
	s, err := w.System()
	if err != nil {
		return nil, err
	}
	s.Clocks.Unit = tick
	s.Properties = append(s.Properties, explore.Property{Name: CommittedSurvives, Holds: func(w *explore.World) error {
		return committedSurvives(w, &w.Ghost.(*logtest.Crowd).Order)
	}}, explore.Property{Name: EverybodyIsBack, Kind: explore.Eventually, Holds: everybodyIsBack})
	if strategy == vr.Replay { // standbys apply nothing
		s.Properties = slices.DeleteFunc(s.Properties, func(p explore.Property) bool {
			return p.Name == logtest.EverybodyApplies || p.Name == logtest.ReplicasAreEqual
		})
	}
	return s, nil
}

func simulatedFlags(f *declare.Flags) bounds.Build {
	strategy, nodes := clusterFlags(f)
	transfers := f.Bool("transfers", false, "let operators request leadership transfers")
	return func() (*explore.System, error) { return Simulated(strategy(), *nodes, *transfers) }
}

// clusterFlags defines the flags that searches and simulations share.
func clusterFlags(f *declare.Flags) (strategy func() vr.Strategy, nodes *int) {
	name := f.String("strategy", "primary-backup", "replication strategy: primary-backup, chain or replay")
	at := func() int {
		return slices.IndexFunc(strategies, func(s vr.Strategy) bool { return s.String() == *name })
	}
	f.Check(func(wrong *bounds.Problems) {
		wrong.Require(at() >= 0, "--strategy %q: expected one of %v", *name, strategies)
	})
	return func() vr.Strategy { return strategies[at()] }, f.Size(new(int), "nodes", 3, 1, "number of nodes, with IDs from 1")
}
