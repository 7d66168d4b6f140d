package replicatedtest_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// These are the examples of docs/build/upgrades.md and docs/build/replicated.md for
// rsm.LogView. In your project, the first build would be a copy in a package of its own.

var errNoSeats = errors.New("not enough seats")

var seatSales = replicated.Typed[int, int]{Errors: []error{errNoSeats}}

// theaterV0 has a bug: it sells more than its 20 seats.
type theaterV0 struct{ replicated.Value[int] }

func (t *theaterV0) Apply(_ uint64, command string) string {
	return seatSales.Apply(command, func(seats int) (int, error) {
		t.State += seats
		return t.State, nil
	})
}

type theater struct {
	replicated.Value[int] // the seats that are sold
	rsm.LogView
}

func (*theater) ApplicationVersion() uint64 { return 1 }

func (t *theater) Apply(index uint64, command string) string {
	return seatSales.Apply(command, func(seats int) (int, error) {
		if t.ActiveVersion(index) >= 1 && t.State+seats > 20 { // the fix
			return 0, errNoSeats
		}
		t.State += seats
		return t.State, nil
	})
}

func TestTheaterUpgrade(t *testing.T) {
	replicatedtest.SimulateUpgrade(t, replicatedtest.Upgrade[*theaterV0, *theater]{
		Old: func() *theaterV0 { return new(theaterV0) },
		New: func() *theater { return new(theater) },
		OldCommand: func(r *rand.Rand) string {
			command, _ := seatSales.Encode(r.IntN(15) - 5)
			return command
		},
		OldState: func(t *theaterV0) string { return fmt.Sprint(t.State) },
		NewState: func(t *theater) string { return fmt.Sprint(t.State) },
		Runs:     2,
	})
}

// reservations holds each seat for ten minutes. Its commands are the names of seats.
type reservations struct {
	replicated.Value[map[string]time.Time] // when each reservation ends
	rsm.LogView
}

func (r *reservations) Apply(index uint64, seat string) string {
	now := r.LogTime(index)
	if now.Before(r.State[seat]) {
		return "taken"
	}
	r.State[seat] = now.Add(10 * time.Minute)
	return "reserved"
}

func newReservations() *reservations {
	r := new(reservations)
	r.State = map[string]time.Time{}
	return r
}

func TestReservationsExpire(t *testing.T) {
	config := replicatedtest.Config{App: func() rsm.StateMachine { return new(reservations) }}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		for _, want := range []string{"reserved", "taken", "reserved"} {
			got, err := c.Node(c.Leader()).Do(t.Context(), "A1")
			require.NoError(t, err)
			require.Equal(t, want, got)
			time.Sleep(6 * time.Minute) // virtual
		}

		// A replay, and a node that joins, get the times of then.
		c.Crash(1)
		c.Start(1)
		require.NoError(t, c.Node(2).Add(t.Context(), c.Join()))
		require.NoError(t, c.Agree(t.Context(), func(app rsm.StateMachine) any { return app.(*reservations).State }))
	})
}

func TestSimulateReservations(t *testing.T) {
	replicatedtest.Simulate(t, replicatedtest.Simulation[*reservations]{
		App:     func() *reservations { return new(reservations) },
		Command: func(r *rand.Rand) string { return fmt.Sprint("A", r.IntN(3)) },
		Runs:    2,
	})
}

func TestReservationsWithoutACluster(t *testing.T) {
	r := newReservations()
	noon := time.Date(2030, time.May, 1, 12, 0, 0, 0, time.UTC)
	r.SetLogView(1, 0, noon)
	require.Equal(t, "reserved", r.Apply(1, "A1"))
	r.SetLogView(2, 0, noon.Add(9*time.Minute))
	require.Equal(t, "taken", r.Apply(2, "A1"))
}
