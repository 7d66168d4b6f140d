package replicatedtest_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// tickets gives each command a number, and keeps the latest ones.
type tickets struct {
	replicated.Value[[]uint64]
	rsm.LogView
	// byIndex takes the log index for that number.
	byIndex bool
	version uint64
}

func (k *tickets) ApplicationVersion() uint64 { return k.version }

func (k *tickets) Apply(index uint64, _ string) string {
	number := index
	if !k.byIndex && len(k.State) > 0 {
		number = k.State[len(k.State)-1] + 1
	}
	k.State = append(k.State[max(len(k.State)-3, 0):], number)
	return fmt.Sprint(number, k.LogTime(index).Unix())
}

func (k *tickets) ApplyBatch(batch []rsm.Call) error {
	for i, call := range batch {
		batch[i].Result = k.Apply(call.Index, call.Command)
	}
	return nil
}

func (k *tickets) checkUnique() error {
	if len(slices.Compact(slices.Clone(k.State))) < len(k.State) {
		return fmt.Errorf("a ticket is issued twice: %v", k.State)
	}
	return nil
}

// sharedTickets asks for shared entries, which is a mistake with byIndex.
type sharedTickets struct{ tickets }

func (*sharedTickets) SharedEntriesVersion() uint64 { return 1 }

func ticketSimulation(shares, byIndex bool) anySimulation {
	return anySimulation{
		App: func() rsm.StateMachine {
			if shares {
				return &sharedTickets{tickets{byIndex: byIndex, version: 1}}
			}
			return &tickets{byIndex: byIndex, version: 1}
		},
		Command:   func(*rand.Rand) string { return "draw" },
		Invariant: func(app rsm.StateMachine) error { return app.(interface{ checkUnique() error }).checkUnique() },
		Steps:     200,
	}
}

func TestCheckRepeatsIndexesOnlyForAnEntrySharer(t *testing.T) {
	replicatedtest.Check(t, ticketSimulation(false, true))
	replicatedtest.Check(t, ticketSimulation(true, false))

	mistaken := ticketSimulation(true, true)
	report := checked(t, mistaken).message
	require.Contains(t, report, "a ticket is issued twice")
	steps := pasted(t, report)
	require.Len(t, steps, 2)
	require.Contains(t, replayed(t, mistaken, steps), "a ticket is issued twice")
	require.Contains(t, replayed(t, ticketSimulation(false, true), steps), "a log only advances")

	steps[1].Wait = time.Second
	require.Contains(t, replayed(t, mistaken, steps), "a log only advances", "an entry has one time")
}

func TestCheckRefusesAVersionWithWhichNoNodeStarts(t *testing.T) {
	s := ticketSimulation(true, false)
	s.App = func() rsm.StateMachine { return new(sharedTickets) }
	require.Contains(t, checked(t, s).message, "SharedEntriesVersion returns 1")
}
