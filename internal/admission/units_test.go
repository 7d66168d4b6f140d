package admission

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAUnitFillsTheWindowAsItsCommandsWould(t *testing.T) {
	a := New(nil, Config{SlowStart: true})
	size := Size{Bytes: 100, Further: smallWindow/2 - 1}
	permits := a.PassUnits(5, func(int) Size { return size })
	require.Equal(t, 2, permits.Len())

	var admitted []Permit
	for range 3 {
		a.WaitUnit(nil, size, time.Time{}, func(p Permit, _ Verdict) { admitted = append(admitted, p) })
	}
	require.Empty(t, admitted)

	// A command that was not executed leaves the limit as it is.
	a.Leave(permits.OfUnit(0, size), false)
	require.Len(t, admitted, 1)
	a.Leave(permits.OfUnit(1, size), false)
	for i := range 3 {
		a.Leave(admitted[i], false)
	}
	require.Zero(t, a.gate.window.commands)
	require.Zero(t, a.gate.window.bytes)
	require.Zero(t, a.gate.window.timeouts)
	require.Zero(t, a.gate.further)
}
