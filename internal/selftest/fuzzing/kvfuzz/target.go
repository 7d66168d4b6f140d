// Package kvfuzz describes the systems on which the key-value store is fuzzed.
package kvfuzz

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/kvtest"
)

// Target lets an input choose the cluster and its clients. The model of the log
// repeats itself at each timeout, so replicas need only one to catch up.
var Target = fuzztest.Target{System: system, Timeouts: 2}

func system(choose func(int) int) (*explore.System, error) {
	replicas := 2 + choose(2)
	commands := []int{4, 8, 12, 20}[choose(4)]
	c := kvtest.Workload(replicas, commands)
	c.Crashes = 1000 // no run has that many
	if choose(4) == 1 {
		c.Watched = kv.Span{Key: "b"}
	}
	s, err := kvtest.System(c)
	if err != nil {
		return nil, err
	}
	s.Guard = nil // it forbids the timer that repeats lost messages
	s.Properties = append(s.Properties, progress...)
	return s, nil
}
