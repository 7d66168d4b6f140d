// Package twopcfuzz describes the systems on which two-phase commit is fuzzed.
package twopcfuzz

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/check/protocols/twopcmodel"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/summaries"
	"github.com/tenet-go/tenet/twopc"
)

// Target lets an input choose the cluster and its features. All faults must heal:
// two-phase commit blocks while a coordinator or a participant is down.
var Target = fuzztest.Target{System: system, Timeouts: 10, NewRequests: newRequests}

// newRequests returns the requests that begin and commit transactions.
func newRequests(w *explore.World) (offers []explore.Offer) {
	for _, o := range w.Ghost.Offers() {
		switch o.Request.Op.(type) {
		case twopc.Begin, twopc.Commit:
			offers = append(offers, o)
		}
	}
	return offers
}

func system(choose func(int) int) (*explore.System, error) {
	clients, participants, coordinators := 1+choose(4), []int{2, 2, 3, 1}[choose(4)], []int{1, 1, 2}[choose(3)]
	c := twopcmodel.Workload(clients, participants, coordinators)
	c.ReadOnly, c.Forget, c.Repeat, c.Abort = choose(2) == 1, choose(2) == 1, choose(3) == 1, choose(3) == 1
	c.Crashes = 1000 // no run has that many
	s, err := twopcmodel.System(c)
	if err != nil {
		return nil, err
	}
	summaries.Check(s, s.Protocol.Empty)
	return s, nil
}
