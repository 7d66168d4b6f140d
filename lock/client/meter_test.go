package client

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sched"
)

func TestAnOverloadEndsAlthoughTheQueueNeverEmpties(t *testing.T) {
	var m meter
	m.start(sched.Of())
	waste := func() { m.released("a", true, true) }
	serve := func(turns int) {
		for range turns {
			m.released("a", false, true)
		}
	}
	serve(1)
	for range maxWasted + 1 {
		waste()
	}
	serve(calmTurns - 1)
	waste()
	serve(calmTurns - 1)
	require.True(t, m.queues["a"].overloaded)
	serve(1)
	require.False(t, m.queues["a"].overloaded)
}

func TestOccasionalWasteIsNoOverload(t *testing.T) {
	var m meter
	m.start(sched.Of())
	for turn := range 1000 {
		m.released("a", turn%32 == 0, true)
		require.False(t, m.queues["a"].overloaded)
	}
}
