package faulttest

import (
	"context"
	"fmt"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
	"github.com/tenet-go/tenet/linearizability/page"
)

// counters is a client of a store, for a Custom workload.
type counters struct{ *store }

func (c counters) connect(context.Context, *Node) (counters, error) { return c, nil }

func (c counters) Do(ctx context.Context, call Call) (history.Value, error) {
	key, _ := call.Key.Int()
	method := c.Read
	if call.F == "increment" {
		method = c.Increment
	}
	value, err := method(ctx, int(key))
	return integer(value), err
}

func calls(f string) func(Draw) Call {
	return func(d Draw) Call { return Call{F: f, Key: integer(d.Key)} }
}

// tally is a user's own model of a counter, and also its state.
type tally int64

func (tally) Name() string                { return "tally" }
func (tally) Init() model.State           { return tally(0) }
func (tally) Shape() model.Shape          { return model.Opaque }
func (n tally) String() string            { return fmt.Sprint(int64(n)) }
func (n tally) AppendKey(b []byte) []byte { return append(b, n.String()...) }

func (tally) Decode(op *history.Operation) (model.Action, error) {
	known, isRead := op.Status == history.OK, op.F == "read"
	if op.Status == history.Fail || isRead && !known {
		return model.Action{Op: model.Skip}, nil
	}
	return model.Action{Op: model.Other, Known: known, ReadOnly: isRead, A: op.Output}, nil
}

func (n tally) Step(a model.Action) (model.State, bool) {
	if !a.ReadOnly {
		n++
	}
	return n, !a.Known || a.A == history.Int(int64(n))
}

// step increments or reads a counter, for a Porcupine workload.
type step struct {
	Key       int
	Increment bool
}

// lost is the output of an increment of unknown outcome.
const lost = -1

type steps struct{ *store }

func (s steps) connect(context.Context, *Node) (steps, error) { return s, nil }

func (s steps) Do(ctx context.Context, in step) (int, error) {
	if in.Increment {
		return s.Increment(ctx, in.Key)
	}
	return s.Read(ctx, in.Key)
}

var stepInputs = Inputs[step]{
	Write: func(d Draw) step { return step{Key: d.Key, Increment: true} },
	Read:  func(d Draw) step { return step{Key: d.Key} },
}

var counterModel = porcupine.Model{
	// The keys are in descending order, so that positions differ from the history's.
	Partition: func(ops []porcupine.Operation) [][]porcupine.Operation {
		last := 0
		for _, op := range ops {
			last = max(last, op.Input.(step).Key)
		}
		partitions := make([][]porcupine.Operation, last+1)
		for _, op := range ops {
			i := last - op.Input.(step).Key
			partitions[i] = append(partitions[i], op)
		}
		return partitions
	},
	Init: func() any { return 0 },
	Step: func(state, input, output any) (bool, any) {
		count := state.(int)
		if input.(step).Increment {
			count++
			return output.(int) == count || output.(int) == lost, count
		}
		return output.(int) == count, count
	},
}

func TestOwnWorkloadMustObserveAWrite(t *testing.T) {
	w := Porcupine(counterModel, lost, stepInputs, steps{&store{inert: true}}.connect)
	w.decide = func(_ context.Context, p *page.Page, _ []*original) error {
		p.Verdict = valid
		return nil
	}
	_, err := simulate(t, w)
	require.ErrorContains(t, err, "no operation observed a write")
}

// careless is a model that forgets to compare the results.
type careless struct{ tally }

func (c careless) Init() model.State                     { return c }
func (c careless) Step(model.Action) (model.State, bool) { return c, true }

func TestModelThatChecksNothingFails(t *testing.T) {
	anything, partial := counterModel, counterModel
	anything.Step = func(state, _, _ any) (bool, any) { return true, state }
	partial.Partition = func(ops []porcupine.Operation) [][]porcupine.Operation { return counterModel.Partition(ops)[1:] }
	for _, c := range []struct {
		want     string
		workload Workload
	}{
		{"accepts each operation", Porcupine(anything, lost, stepInputs, steps{&store{lossy: true}}.connect)},
		{"accepts each operation", Custom(careless{}, "", Inputs[Call]{calls("increment"), calls("read")}, counters{&store{lossy: true}}.connect)},
		{"Partition leaves out", Porcupine(partial, lost, stepInputs, steps{&store{}}.connect)},
	} {
		r, err := simulate(t, c.workload)
		require.ErrorContains(t, err, c.want)
		require.Equal(t, "unknown", r.Verdict)
	}
}

func TestRejectsAny(t *testing.T) {
	// Each new ID fits the initial state, so only the final one shows that the model checks.
	fresh := func(seen, id int) (int, bool) { return seen | 1<<id, seen&(1<<id) == 0 }
	require.True(t, rejectsAny(0, []int{1, 2, 3}, fresh))
	// A read, which is negative, fits the final state, but not the initial one.
	register := func(value, op int) (int, bool) { return max(value, op), op > 0 || -op == value }
	require.True(t, rejectsAny(0, []int{1, -1}, register))
	require.False(t, rejectsAny(0, []int{1, 2}, register))
}

func TestPorcupineModelMustAcceptUnknownOutcomes(t *testing.T) {
	r, err := simulate(t, Porcupine(counterModel, 0, stepInputs, steps{&store{}}.connect))
	require.ErrorContains(t, err, "the model rejects the unknown output 0 of the write {Key:")
	require.Equal(t, "unknown", r.Verdict)
}

func TestPorcupineWitnessIsOfTheFailingKey(t *testing.T) {
	s := &store{}
	w := Porcupine(counterModel, lost, stepInputs, steps{s}.connect)
	read, decide := w.read, w.decide
	w.read = func(ctx context.Context, c *client, key int) error {
		s.mu.Lock()
		delete(s.lists, 3)
		s.mu.Unlock()
		return read(ctx, c, key)
	}
	var earliest string
	keys := map[int]bool{}
	w.decide = func(ctx context.Context, p *page.Page, originals []*original) error {
		err := decide(ctx, p, originals)
		for _, i := range p.Witness {
			keys[originals[i].input.(step).Key] = true
		}
		op := p.History.Operations[p.Earliest]
		earliest = fmt.Sprint(op.F, op.Input, op.Output)
		return err
	}
	_, err := simulate(t, w)
	require.ErrorContains(t, err, "{Key:3 Increment:false} -> 0")
	require.Equal(t, map[int]bool{3: true}, keys)
	require.Equal(t, `read"{Key:3 Increment:false}" "0"`, earliest)
}

func TestWrongOwnWorkloads(t *testing.T) {
	connect := counters{&store{}}.connect
	m, err := model.New("counter", startsAtZero)
	require.NoError(t, err)
	byEvents := counterModel
	byEvents.Partition = nil
	byEvents.PartitionEvent = func(events []porcupine.Event) [][]porcupine.Event { return [][]porcupine.Event{events} }
	for want, w := range map[string]Workload{
		"only PartitionEvent":           Porcupine(byEvents, lost, stepInputs, steps{}.connect),
		"connect function is nil":       Register[*store](nil),
		"without a model":               Custom(nil, "", Inputs[Call]{Write: calls("increment")}, connect),
		"no Inputs.Write":               Custom(m, "", Inputs[Call]{}, connect),
		"colors":                        Custom(m, "colors=red", Inputs[Call]{Write: calls("increment")}, connect),
		"frobnicate":                    Custom(m, "", Inputs[Call]{calls("increment"), calls("frobnicate")}, connect),
		"an incomplete Porcupine model": Porcupine(porcupine.Model{}, lost, stepInputs, steps{}.connect),
	} {
		_, err := simulate(t, w)
		require.ErrorContains(t, err, want)
	}
}
