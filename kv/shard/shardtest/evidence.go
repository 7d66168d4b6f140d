package shardtest

import (
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/kv/shard/processes"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
)

// Evidence describes the models and checks of transactions across
// shards. Programs that run its real processes must begin with processtest.Main.
func Evidence() *evidence.Protocol {
	p := &evidence.Protocol{
		Name:     "shard",
		Within:   "kv",
		Title:    "strictly serializable transactions across shards, with clients that may crash",
		Packages: []string{"kv/shard", "kv/shard/client"},
		Codec:    Codec{},
		Drawn:    bounds.Bind(System, deadly(3, skew[0], skew[1], view)),
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "shard", Library: "abstract", Liveness: []string{"MCLiveness", "MCFreed"},
			Large: []string{"MCEras", "MCKeys", "MCSkew"},
		},
		Schedules: evidence.Amount{Default: 100, Deep: 20_000},
		Simulated: evidence.Simulated{
			Systems:  declare.Systems(simulatedFlags),
			Timing:   func(machine.Timer) (least, most time.Duration) { return 50 * time.Millisecond, 500 * time.Millisecond },
			AskEvery: 10 * time.Millisecond,
			Operations: func(ghost explore.Ghost) (asked, answered int) {
				g := ghost.(*Ghost)
				return len(g.began.members()), len(g.returned.members())
			},
			Runs:  []evidence.Simulation{{Runs: evidence.Amount{Default: 40, Deep: 5000}, Events: evidence.Amount{Default: 500, Deep: 1000}}},
			Quick: []evidence.Simulation{{Runs: evidence.Amount{Default: 15}, Events: evidence.Amount{Default: 500}}},
		},
		Planted:   planted(),
		Processes: processes.Evidence,
	}
	for _, m := range Models {
		p.Models = append(p.Models, declare.Model(m.Name, System, m.Config, m.Quick, m.Deep))
	}
	return p
}

// simulatedFlags defines the flags of systems that are simulated.
func simulatedFlags(f *declare.Flags) bounds.Build {
	helpers := f.Int("helpers", 3, 1, 100, "maximum number of concurrent recovery tasks per shard")
	return func() (*explore.System, error) { return System(crowd(*helpers)) }
}
