package kvtest

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/spec"
)

// Evidence describes the models and checks of the key-value store.
// Programs that run its real processes must begin with processtest.Main.
func Evidence() *evidence.Protocol {
	events := evidence.Amount{Default: 300, Deep: 300}
	p := &evidence.Protocol{
		Name:     "kv",
		Title:    "a key-value store with transactions, revisions, watches and leases",
		Packages: []string{"kv", "kv/client"},
		Codec:    Codec{},
		Drawn:    bounds.Bind(System, Workload(2, 12)),
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "kv", Library: "abstract", Liveness: []string{"MCLiveness"},
			Large: []string{"MCSnapshots", "MCReplicas"},
		},
		Explored:  workloads(2, 2, nil),
		Schedules: evidence.Amount{Default: 40, Deep: 20_000},
		Simulated: evidence.Simulated{
			Systems: workloads(3, 60, slices.Sorted(maps.Keys(situations))),
			Runs:    []evidence.Simulation{{Runs: evidence.Amount{Default: 30, Deep: 20_000}, Events: events}},
			Quick:   []evidence.Simulation{{Runs: evidence.Amount{Default: 20}, Events: events}},
		},
		Processes: processes.Evidence,
		Planted:   planted(),
	}
	for _, m := range Models {
		p.Models = append(p.Models, declare.Model(m.Name, System, m.Config, !m.Deep, m.Deep))
	}
	return p
}

// workloads defines the flags that choose a Workload, with these defaults.
func workloads(replicas, commands int, reached []string) evidence.Systems {
	return declare.Systems(func(f *declare.Flags) bounds.Build {
		replicas := f.Size(new(int), "replicas", replicas, 2, "number of replicas, with IDs from 1")
		commands := f.Int("commands", commands, 1, 1000, "maximum number of commands in the log")
		return func() (*explore.System, error) {
			c := Workload(*replicas, *commands)
			c.Situations = reached
			return System(c)
		}
	})
}
