package exhaustive_test

import (
	"errors"
	"hash/fnv"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/value"
)

// changes is a specification that allows a step according to what it changes
// besides the messages, and to the value of the variable last.
type changes struct {
	seed   uint64
	always atomic.Int64 // how many answers were given for all states at once
}

func (c *changes) Initial(value.State) error { return nil }

func (c *changes) Step(action machine.Action, before, after value.State) error {
	if !c.allows(action, before, after) {
		return errors.New("this change is not allowed")
	}
	return nil
}

func (c *changes) StepAlways(action machine.Action, before, after value.State) bool {
	if before.Value("last").IsUnknown() || !c.allows(action, before, after) {
		return false
	}
	c.always.Add(1)
	return true
}

func (c *changes) allows(action machine.Action, before, after value.State) bool {
	h := fnv.New64a()
	note := func(v value.Value) { _, _ = h.Write(v.AppendTo([]byte{0})) }
	_, _ = h.Write([]byte(action))
	note(value.Int(int64(c.seed)))
	note(before.Value("last"))
	for _, name := range []string{"crashes", "node"} {
		from, to := before.Value(name), after.Value(name)
		if from == to {
			continue
		}
		if name == "node" {
			for i, v := range from.Elements() {
				if w := to.Element(i); v != w {
					note(value.Tuple(value.Int(int64(i)), v, w))
				}
			}
			continue
		}
		note(value.Tuple(from, to))
	}
	return h.Sum64()>>7%50 > 0
}

// inParts gives a system of scrambles an abstraction with variables. If mixed is
// true, the value of a node depends on its inbox, which is not allowed.
func inParts(sys *explore.System, mixed bool) {
	variables := []explore.Variable{
		{Name: "crashes", Of: explore.OfGhost, Element: 1},
		{Name: "last", Of: explore.OfGhost, Element: 0},
		{Name: "messages", Of: explore.UnionOfNodes, Element: 1},
		{Name: "node", Of: explore.OfNodes, Element: 0},
	}
	sys.Abstraction = &explore.Abstraction{
		Node: func(n *explore.Node, inbox explore.Inbox) value.Value {
			state := value.Tuple(value.Int(int64(len(n.Unsynced))))
			if n.Up() {
				state = value.Int(int64(n.Machine.(*scrambled).value))
			}
			if mixed && inbox.Len() > 1 {
				state = value.Set(state)
			}
			sent := make([]value.Value, inbox.Len())
			for i := range sent {
				e := inbox.At(i)
				sent[i] = value.Tuple(value.Int(int64(e.From)), value.Int(int64(e.To)), value.Int(int64(e.Message.(token))))
			}
			return value.Tuple(state, value.Set(sent...))
		},
		Ghost: func(g explore.Ghost, crashes int) value.Value {
			return value.Tuple(value.Int(int64(g.(memory).last)), value.Int(int64(crashes)))
		},
		Variables: variables, Join: explore.Join(variables),
		Stutters: []machine.Action{"Do1", "Persist"},
	}
}

// TestStepsAreJudgedTogetherAsAlone compares the answers for all states at once
// with those for single steps.
func TestStepsAreJudgedTogetherAsAlone(t *testing.T) {
	sample.Deep(t)
	together, accepted, refused := int64(0), 0, 0
	rapid.Check(t, func(t *rapid.T) {
		sys := drawScramble(t)
		sys.Network = explore.Unreliable
		mixed := rapid.IntRange(0, 4).Draw(t, "mixed") == 0
		inParts(sys, mixed)
		spec := &changes{seed: rapid.Uint64().Draw(t, "allowed")}
		o := exhaustive.Options{MaxWorlds: 2_000, Workers: 2, Spec: struct{ explore.Spec }{spec}}
		alone, err := exhaustive.Check(ctx, sys, o)
		require.NoError(t, err)
		require.Zero(t, spec.always.Load())
		o.Spec = spec
		all, err := exhaustive.Check(ctx, sys, o)
		require.NoError(t, err)
		require.Equal(t, alone.Refinement, all.Refinement)
		require.Equal(t, alone.Violation == nil, all.Violation == nil)
		if alone.Violation != nil {
			refused++
			require.Equal(t, events(alone.Violation), events(all.Violation))
		} else {
			accepted++
		}
		together += spec.always.Load()
	})
	require.NotZero(t, together)
	require.NotZero(t, accepted)
	require.NotZero(t, refused)
}
