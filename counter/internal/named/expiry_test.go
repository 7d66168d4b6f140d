package named

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/step"
	"github.com/tenet-go/tenet/tla/value"
)

// window is the counter of spec/counter/Expiry.tla.
var window = Key{Name: "window", Expires: 5000}

// expiring is an observer that checks each step of three nodes against Expiry.tla.
// Node 3 has the wrong clock.
type expiring struct {
	*world
	stepper *step.Stepper
	last    value.State
	steps   int
	// failure is the first step that the spec does not allow.
	failure error
}

func newExpiring(t *testing.T, stepper *step.Stepper) *expiring {
	x := &expiring{world: newWorld(t, 3), stepper: stepper}
	x.last = x.state()
	require.NoError(t, stepper.Initial(x.last))
	x.observer = x
	return x
}

func loadExpiry(t *testing.T) *step.Stepper {
	t.Helper()
	model, err := tla.Load(spec.Files, "counter/Expiry.cfg")
	require.NoError(t, err)
	stepper, err := model.Stepper()
	require.NoError(t, err)
	return stepper
}

func (x *expiring) state() value.State {
	var horizon, holds []uint64
	for _, id := range x.founders {
		if x.node(id).horizon >= window.Expires {
			horizon = append(horizon, uint64(id))
		}
		if x.node(id).counters.get(window) != "" {
			holds = append(holds, uint64(id))
		}
	}
	return value.NewState(
		value.Field{Name: "due", Value: value.Bool(x.now >= window.Expires)},
		value.Field{Name: "horizon", Value: value.Numbers(horizon)},
		value.Field{Name: "holds", Value: value.Numbers(holds)},
	)
}

// check compares what has changed since the last check with an action.
func (x *expiring) check(action machine.Action) {
	state := x.state()
	if state.Record() != x.last.Record() && x.failure == nil {
		x.failure = x.stepper.Step(action, x.last, state)
	}
	x.last = state
}

func (x *expiring) stepped(before, after *Node, in machine.Input, _ *machine.Output) {
	x.steps++
	_, isMessage := in.(machine.Receive)
	switch {
	case before.horizon >= window.Expires || after.horizon < window.Expires:
		x.check("Store")
	case isMessage:
		x.check("Follow")
	default:
		x.check("Expire")
	}
}

func (*expiring) synced(*Node)                 {}
func (*expiring) sent(letter)                  {}
func (*expiring) replied(*Node, machine.Reply) {}

func (x *expiring) act(tr *trading) {
	id := x.founders[tr.random.IntN(len(x.founders))]
	p := x.node(id)
	switch choice := tr.random.IntN(20); {
	case choice < 3:
		x.request(id, Call{Key: window, Amount: 1, Now: x.now + p.skew})
	case choice < 4:
		x.now += 1000
		x.check("Pass")
	case choice < 8:
		x.request(id, Tick{Now: x.now + p.skew})
	case choice < 10:
		x.node(3).skew = tr.random.Int64N(3*window.Expires) - x.now
	case choice < 11:
		p.isolated = tr.random.IntN(2) == 0
	case choice < 13 && len(x.network) > 0:
		tr.delay()
	case choice < 15 && len(tr.late) > 0:
		x.deliver(tr.late[tr.random.IntN(len(tr.late))])
	case choice < 16:
		x.sync(id) // the spec has no lost writes
		x.restart(id, p.disk)
		x.check("Store")
	default:
		x.round()
	}
}

func TestExpiryFollowsTheSpec(t *testing.T) {
	stepper, steps := loadExpiry(t), 0
	for seed := range sample.Of(uint64(80)) {
		x := newExpiring(t, stepper)
		tr := &trading{world: x.world, random: rand.New(rand.NewPCG(seed, 0))}
		for range 200 {
			x.act(tr)
		}
		require.NoError(t, x.failure, "seed %d", seed)
		steps += x.steps
	}
	accepted := stepper.Statistics().Accepted
	t.Logf("%d steps of the code, with the actions %v", steps, accepted)
	for _, action := range []machine.Action{"Pass", "Store", "Expire", "Follow"} {
		require.Positive(t, accepted[action], "no run reaches the action %s", action)
	}
}

func TestTheSpecRejectsAnEarlyExpiry(t *testing.T) {
	x := newExpiring(t, loadExpiry(t))
	require.NoError(t, x.add(1, window, 1))
	require.NoError(t, x.failure)
	x.node(2).skew = window.Expires // the model allows only one wrong clock
	x.node(3).skew = window.Expires
	x.run(2)
	require.ErrorContains(t, x.failure, "Expire")
}
