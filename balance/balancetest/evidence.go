package balancetest

import (
	"github.com/tenet-go/tenet/balance/balancetest/processes"
	"github.com/tenet-go/tenet/balance/balancetest/queueing"
	"github.com/tenet-go/tenet/balance/choose"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
)

// The models of spec/balance.
var (
	eject  = config{policy: choose.Rendezvous, backends: 2, callers: 2, checked: []int{1}, ejectAfter: 2, maxEjectFor: 1, percent: 100, crashes: 1}
	shrink = config{policy: choose.Rendezvous, backends: 3, callers: 1, changing: []int{2, 3}, ejectAfter: 1, maxEjectFor: 2, percent: 50}
	pool   = config{policy: choose.Rendezvous, backends: 3, callers: 2, changing: []int{3}, checked: []int{1}, ejectAfter: 2, maxEjectFor: 1, percent: 70}
)

// Evidence describes the models and checks of load balancing.
func Evidence() *evidence.Protocol {
	return &evidence.Protocol{
		Name: "balance", Title: "a pool of backends: open requests, ejection and health",
		Packages:      []string{"balance/choose", "balance"},
		Specification: evidence.Specification{Files: spec.Files, Folder: "balance", Library: "abstract", Liveness: []string{"MCLiveness"}},
		Models: []evidence.Model{
			{Name: "MCEject", Bounds: eject.String(), System: eject.system, Quick: true},
			{Name: "MCShrink", Bounds: shrink.String(), System: shrink.system, Quick: true},
			{Name: "MCPool", Bounds: pool.String(), System: pool.system, Deep: true},
		},
		Drawn:     pool.system,
		Schedules: evidence.Amount{Default: 50, Deep: 10_000},
		Planted: []evidence.Planted{
			{Name: "canceled-requests-are-not-reported", Property: noLeak, Sound: eject.system, Bug: instead("Cancel", forget)},
			{Name: "an-update-loses-the-limit", Property: ejectionLimit, Sound: shrink.system, Bug: instead("Update", rebuild)},
		},
		Simulator: queueing.Evidence,
		Processes: processes.Evidence,
	}
}

func instead(right, wrong machine.Action) evidence.Disguise {
	return evidence.OnRequest(func(o op) op {
		if o.action == right {
			o.action = wrong
		}
		return o
	})
}
