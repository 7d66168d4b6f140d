//go:build extended

package exhaustive_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/tla/value"
)

// TestNumbersOfAViolationDoNotDependOnWorkers has many chunks in the level of
// the violation.
func TestNumbersOfAViolationDoNotDependOnWorkers(t *testing.T) {
	sys := grid(3, 60)
	sys.Abstraction = scrambleSystem(&scramble{nodes: 3}, explore.Unreliable, 0).Abstraction
	sys.Abstraction.Node = func(n *explore.Node, _ explore.Inbox) value.Value {
		return value.Int(int64(n.Machine.(*doll).n / 2))
	}
	sys.Abstraction.Ghost = func(explore.Ghost, int) value.Value { return value.Bool(true) }
	sys.Properties = []explore.Property{
		{Name: "the first is low", Kind: explore.Always, Holds: less(60)},
		{Name: "never", Kind: explore.Reachable, Holds: is(61)},
	}
	v := violation(t, sys, exhaustive.Options{Spec: &anything{}})
	require.NotNil(t, v)
	require.Len(t, v.Run.Transitions, 60)
}
