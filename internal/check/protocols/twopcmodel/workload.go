package twopcmodel

import (
	"time"

	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// Workload returns a configuration for simulations: many clients, whose
// transactions overlap and take from two to all of the participants. With 64
// clients, six participants and two coordinators there is enough work for a
// thousand events and more.
func Workload(clients, participants, coordinators int) Config {
	c := Config{
		Name:         "twopc",
		Participants: participants,
		Coordinators: coordinators,
		ReadOnly:     true,
		Forget:       true,
		Crashes:      1, // in simulations, walk.Options limits the crashes
	}
	sizes := []int{participants, (participants + 1) / 2, max(participants-1, 1), min(2, participants), (2*participants + 2) / 3}
	for k := range clients {
		scope := make([]machine.NodeID, sizes[k%len(sizes)])
		for i := range scope {
			scope[i] = machine.NodeID(1 + (k+i)%participants)
		}
		c.Scopes = append(c.Scopes, scope)
	}
	return c
}

// Timing returns the shortest and the longest time for which a timer runs in
// simulations: the defaults of the protocol.
func Timing(timer machine.Timer) (least, most time.Duration) { return timed.Timeout(timer) }

var timed = bounds.Must(twopc.New(twopc.Config{Coordinators: []machine.NodeID{0}, Participants: []machine.NodeID{1}}))

// AskEvery is the mean time between requests in simulations of a Workload.
const AskEvery = 2 * time.Millisecond
