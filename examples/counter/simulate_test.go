package main

import (
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

var simulation = replicatedtest.Simulation[*counter]{
	App:     func() *counter { return new(counter) },
	Command: func(r *rand.Rand) string { return strconv.Itoa(r.IntN(10)) },
	Runs:    3,
}

func TestCounterAlone(t *testing.T) { replicatedtest.Check(t, simulation) }

func TestCounterUnderFaults(t *testing.T) { replicatedtest.Simulate(t, simulation) }
