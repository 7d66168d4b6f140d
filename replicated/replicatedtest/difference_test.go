//go:build extended

package replicatedtest_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// serialized has a number of its own, which its results show if loud is set.
type serialized struct {
	stock
	serial int64
	loud   bool
}

func (s *serialized) Apply(index uint64, command string) string {
	if s.loud {
		return late(s.serial)
	}
	return s.stock.Apply(index, command)
}

// late returns a text that has a value after a long, constant beginning.
func late(value any) string { return strings.Repeat("x", 300) + fmt.Sprint(value) }

func TestSimulateShowsWhereValuesDiffer(t *testing.T) {
	const excerpt = `\(2\d\d equal bytes\) "x+[^x"]+"`
	var serial atomic.Int64
	type simulation = replicatedtest.Simulation[rsm.StateMachine]
	for name, c := range map[string]struct {
		simulation simulation
		want       string
	}{
		"results": {simulation{
			App: func() rsm.StateMachine { return &serialized{serial: serial.Add(1), loud: true} }, Command: order,
		}, "returns " + excerpt + ` at node\d, but ` + excerpt},
		"states": {simulation{
			App: func() rsm.StateMachine { return &serialized{serial: serial.Add(1)} }, Command: order,
			State: func(app rsm.StateMachine) string { return late(app.(*serialized).serial) },
		}, "another instance: " + excerpt + " instead of " + excerpt},
		"descriptions of one state": {simulation{
			App: func() rsm.StateMachine { return new(stock) }, Command: order,
			State: func(rsm.StateMachine) string { return late(serial.Add(1)) },
		}, "different bytes, " + excerpt + " and " + excerpt},
		"restored states": {simulation{
			App: func() rsm.StateMachine { return new(merging) }, Command: order,
			State: func(app rsm.StateMachine) string { return late(app.(*merging).stock) },
		}, `has the state\s+` + excerpt + ` instead of\s+` + excerpt},
		"commands": {simulation{
			App: func() rsm.StateMachine { return new(stock) }, Command: func(*rand.Rand) string { return late(serial.Add(1)) },
		}, "Command returns " + excerpt + " and " + excerpt},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			c.simulation.Runs = 1
			c.simulation.Settings = map[string]string{"nodes": "1", "density": "sparse"}
			require.Regexp(t, c.want, failure(t, c.simulation))
		})
	}
}
