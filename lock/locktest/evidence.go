package locktest

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/internal/check/protocols/lockmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
)

// Evidence describes the models and checks of locks.
// Programs that run its real processes must begin with processtest.Main.
func Evidence() *evidence.Protocol {
	p := &evidence.Protocol{
		Name:     "lock",
		Title:    "locks with fencing tokens, for clients that may pause and whose clocks drift",
		Packages: []string{"lock", "lock/client"},
		Codec:    lockmodel.Codec{},
		Drawn:    bounds.Bind(lockmodel.System, lockmodel.Config{Gets: []int{2, 6}, Using: both, Unlocking: first, TTL: 1, Length: 3, Apart: 1, Until: 12, Crashes: 1}),
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "lock", Library: "abstract", Liveness: []string{"MCLiveness"},
			Large: []string{"MCClocks"},
		},
		Explored:  declare.Systems(exploredFlags),
		OnRequest: []string{"MCWrite"},
		Schedules: evidence.Amount{Default: 300, Deep: 50_000},
		Simulated: evidence.Simulated{Systems: declare.Systems(simulatedFlags), AskEvery: time.Millisecond},
		Rules:     provedRules(),
		Planted:   planted(),
		Processes: processes.Evidence,
		Missing: map[int]string{
			4: "see the cluster check",
		},
	}
	for _, m := range Models {
		p.Models = append(p.Models, declare.Model(m.Name, lockmodel.System, m.Config, m.Quick, m.Deep))
	}
	return p
}

// exploredFlags defines the flags of systems that are searched.
func exploredFlags(f *declare.Flags) bounds.Build {
	const most = 1000
	c := &lockmodel.Config{}
	clients := f.Int("clients", 2, 1, 8, "number of clients, with IDs from 1")
	f.Cluster = func() []machine.NodeID { return bounds.Nodes(lockmodel.ServiceNode, *clients) }
	gets := f.Int("gets", 2, 1, most, "maximum number of lock requests per client")
	f.Nodes(&c.Using, "using", nil, "clients that may write once")
	f.Nodes(&c.Unlocking, "unlocking", nil, "clients that may release the lock")
	ttl := f.Int("ttl", 1, 1, most, "lifetime of a session, in ticks")
	f.Range(&c.Length, "length", 3, 1, most, "length of a tick, in clock units")
	f.Range(&c.Apart, "apart", 1, 1, most, "maximum difference between two clocks, in units")
	f.Range(&c.Until, "until", 6, 1, most, "last clock reading, in units")
	f.Crashes(&c.Crashes, nil)
	f.Check(func(wrong *bounds.Problems) {
		wrong.Require(c.Length > 2*c.Apart, "--apart %d: expected less than half of --length %d", c.Apart, c.Length)
		wrong.Require(!lockmodel.CrashesAndUnlocks(c), "--unlocking: with --crashes, only client 1 may unlock, because it never crashes")
	})
	return func() (*explore.System, error) {
		c.TTL, c.Gets = uint64(*ttl), slices.Repeat([]int{*gets}, *clients)
		return lockmodel.System(*c)
	}
}

// simulatedFlags defines the flags of systems that are simulated.
func simulatedFlags(f *declare.Flags) bounds.Build {
	clients := f.Int("clients", 6, 1, evidence.MostNodes-1, "number of clients, each on its own node")
	return func() (*explore.System, error) { return lockmodel.Contention(*clients), nil }
}
