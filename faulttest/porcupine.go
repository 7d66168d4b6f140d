package faulttest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync/atomic"

	"github.com/anishathalye/porcupine"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/page"
)

// Porcupine checks that the user's operations are linearizable under a Porcupine
// model, which gets the inputs and the outputs of Do unchanged. Only the model's
// Partition splits the history, and it must return every operation.
//
// Reads that fail, and writes that fail with [ErrNotApplied], are left out. After
// any other error, a write never returns, and has unknownOutput as its output. Step
// must accept that output in every state, and apply the write if the state allows
// it. If Step rejects it, the run reports that instead of a violation.
func Porcupine[C interface {
	Do(ctx context.Context, input I) (O, error)
}, I, O any](m porcupine.Model, unknownOutput O, inputs Inputs[I], connect func(context.Context, *Node) (C, error)) Workload {
	check := checker{property: "linearizable under a Porcupine model"}
	if m.Init == nil || m.Step == nil && m.StepContext == nil {
		check.err = errors.New("an incomplete Porcupine model: set Init, and Step or StepContext")
	}
	if m.Partition == nil && m.PartitionEvent != nil {
		// All objects would be checked as one, which finds false violations.
		check.err = errors.Join(check.err, errors.New("a Porcupine model with only PartitionEvent: set Partition"))
	}
	check.decide = func(ctx context.Context, p *page.Page, originals []*original) error {
		return decidePorcupine(ctx, m, unknownOutput, p, originals)
	}
	describe := func(input I, isWrite bool) request {
		if isWrite {
			return request{f: "write", input: printed(input)}
		}
		return request{f: "read", input: printed(input)}
	}
	return generated(check, inputs, connect, describe, printed[O])
}

// printed stands for a Go value in the history file and on the page.
func printed[T any](value T) history.Value { return history.String(fmt.Sprintf("%+v", value)) }

func decidePorcupine(ctx context.Context, m porcupine.Model, unknownOutput any, p *page.Page, originals []*original) error {
	var ops []porcupine.Operation
	// indexOf finds an operation of the history by its Call, which is unique.
	indexOf := map[int64]int32{}
	for i, op := range p.History.Operations {
		call := originals[i]
		converted := porcupine.Operation{ClientId: int(op.Process), Input: call.input, Call: op.Call, Return: op.Return}
		switch {
		case op.Status == history.OK:
			converted.Output = call.output
		case op.Status == history.Info && call.isWrite:
			converted.Output = unknownOutput
		default:
			continue
		}
		ops = append(ops, converted)
		indexOf[op.Call] = int32(i)
	}

	// The verdict refers to positions in the concatenated partitions, so they are
	// computed here, and indexes maps those positions back.
	partitions := [][]porcupine.Operation{ops}
	if m.Partition != nil {
		partitions = m.Partition(ops)
	}
	if err := requireComplete(partitions, indexOf); err != nil {
		return err
	}
	m.Partition = func([]porcupine.Operation) [][]porcupine.Operation { return partitions }
	var indexes []int32
	for _, partition := range partitions {
		for i, op := range partition {
			indexes = append(indexes, indexOf[op.Call])
			if op.Return == history.Never {
				partition[i].Output = unknownOutcome{op.Output}
			}
		}
	}

	var rejected atomic.Pointer[string]
	watched := watchUnknown(m, &rejected)
	v, err := linearizability.CheckPorcupine(ctx, watched, ops, linearizability.Options{})
	if err != nil {
		return err
	}
	if input := rejected.Load(); input != nil && v.Failed != nil {
		return fmt.Errorf("the model rejects the unknown output %+v of the write %s: Step must accept it in every state", unknownOutput, *input)
	}
	showVerdict(p, v, func(position int32) int32 { return indexes[position] })
	if p.Verdict != valid {
		return nil
	}

	step := func(state any, op porcupine.Operation) (any, bool) {
		ok, next := watched.StepContext(ctx, state, op.Input, op.Output)
		return next, ok
	}
	for _, partition := range partitions {
		if rejectsAny(m.Init(), partition, step) {
			return ctx.Err() // a step that the context has cut short has rejected nothing
		}
	}
	return errAcceptsAll
}

// requireComplete returns an error if an operation is in no partition, because it
// would go unchecked. The keys of indexOf are the Calls of all operations.
func requireComplete(partitions [][]porcupine.Operation, indexOf map[int64]int32) error {
	missing := maps.Clone(indexOf)
	for _, partition := range partitions {
		for _, op := range partition {
			delete(missing, op.Call)
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("the model's Partition leaves out %d of %d operations: it must return them all", len(missing), len(indexOf))
	}
	return nil
}

// unknownOutcome marks the output of a write of unknown outcome, since a real
// output may have the same value.
type unknownOutcome struct{ output any }

func unmark(output any) (_ any, isUnknown bool) {
	if marked, ok := output.(unknownOutcome); ok {
		return marked.output, true
	}
	return output, false
}

// watchUnknown returns m for marked outputs. It stores the input of a write of
// unknown outcome that m rejects. Porcupine must place every operation, so such
// a model can find violations in the history of a correct system.
func watchUnknown(m porcupine.Model, rejected *atomic.Pointer[string]) porcupine.Model {
	step := m.StepContext
	if step == nil {
		step = func(_ context.Context, state, input, output any) (bool, any) { return m.Step(state, input, output) }
	}
	watched := m
	watched.Step = nil
	watched.StepContext = func(ctx context.Context, state, input, output any) (bool, any) {
		output, isUnknown := unmark(output)
		ok, next := step(ctx, state, input, output)
		// A step that the context has cut short has rejected nothing.
		if isUnknown && !ok && ctx.Err() == nil {
			rejected.Store(new(fmt.Sprintf("%+v", input)))
		}
		return ok, next
	}
	watched.DescribeOperation = func(input, output any) string {
		output, _ = unmark(output)
		if m.DescribeOperation != nil {
			return m.DescribeOperation(input, output)
		}
		return fmt.Sprintf("%+v -> %+v", input, output)
	}
	return watched
}
