package shardtest

import (
	"flag"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/kv/shard/processes"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
)

// Evidence returns everything that tools need to know about transactions across
// shards. Programs that run its real processes must begin with processtest.Main.
func Evidence() *evidence.Protocol {
	p := &evidence.Protocol{
		Name:          "shard",
		Within:        "kv",
		Title:         "strictly serializable transactions across shards, whose clients may die",
		Packages:      []string{"kv/shard", "kv/shard/client"},
		Codec:         Codec{},
		Drawn:         func() (*explore.System, error) { return System(deadly(3, skew[0], skew[1], view)) },
		Specification: evidence.Specification{Files: spec.Files, Folder: "shard", Library: "abstract", Liveness: []string{"MCLiveness", "MCFreed"}},
		Schedules:     evidence.Amount{Default: 100, Deep: 20_000},
		Simulated: evidence.Simulated{
			Systems:  simulatedFlags,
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
		p.Models = append(p.Models, evidence.Model{
			Name: m.Name, Bounds: m.Config.String(), Quick: m.Quick, Deep: m.Deep,
			System: func() (*explore.System, error) { return System(m.Config) },
		})
	}
	return p
}

// simulatedFlags defines the flags of systems that are simulated.
func simulatedFlags(flags *flag.FlagSet) func() (*explore.System, error) {
	helpers := flags.Int("helpers", 3, "how many errands of a shard may be under way")
	return func() (*explore.System, error) {
		if err := evidence.Between("helpers", *helpers, 1, 100); err != nil {
			return nil, err
		}
		return System(crowd(*helpers))
	}
}
