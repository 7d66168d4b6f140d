package faulttest

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
	"github.com/tenet-go/tenet/linearizability/page"
)

// Inputs generates the operations of a [Custom] or [Porcupine] workload, in equal
// shares. All clients call the functions concurrently.
//
// A run passes only if some client has received two different results of Read,
// because otherwise nothing shows that a write had an effect. Without Read, the
// results of Write must differ. Your own model must also reject some operation when
// it is moved to the start or the end of the history.
type Inputs[I any] struct {
	// Write returns an operation that may change the state. It is required.
	Write func(Draw) I
	// Read returns an operation that never changes the state. After the faults, it
	// also runs once for every key, to find lost writes. It may be nil.
	Read func(Draw) I
}

// Draw is the material for one operation.
type Draw struct {
	// Key is the object that all clients work on at the moment. It counts from 0, and
	// advances after about 48 operations. A workload may ignore it, but a long
	// history of one object with many unknown outcomes can be too hard to check.
	Key int
	// Unique is a positive number that no other operation gets.
	Unique int
	// Rand is the client's random source, which is derived from the seed.
	Rand *rand.Rand
}

// Call is an operation of a [Custom] workload, as its model decodes it.
type Call struct {
	// F is the name of the function, such as "push".
	F string
	// Key names the object, or is nil if there is only one. Value is the argument.
	Key, Value history.Value
}

// Custom checks that the user's operations are linearizable under a model, which
// is one of package model or the user's own. Do executes a call and returns its
// result, or nil if it has none.
//
// Give a built-in model its initial value in [model.Options]. readings is usually
// empty. It settles what a result means if the model has several conventions, such
// as "add-results=new" for a counter; the report of an undecided run names them.
func Custom[C interface {
	Do(ctx context.Context, call Call) (history.Value, error)
}](m model.Model, readings history.Readings, inputs Inputs[Call], connect func(context.Context, *Node) (C, error)) Workload {
	check := checker{err: errors.New("a Custom workload without a model: pass one, such as the result of model.New")}
	if m != nil {
		check = checker{property: "linearizable " + m.Name(), decide: decideCustom(m, readings), err: readings.Validate()}
	}
	describe := func(call Call, _ bool) request { return request{f: call.F, key: call.Key, input: call.Value} }
	encode := func(result history.Value) history.Value { return result }
	return generated(check, inputs, connect, describe, encode)
}

func decideCustom(m model.Model, readings history.Readings) decider {
	decide := decideLinearizable(m, readings)
	// A built-in model checks some results only once a reading has been applied to it.
	if slices.Contains(model.Names(), m.Name()) {
		return decide
	}
	return func(ctx context.Context, p *page.Page, originals []*original) error {
		if err := decide(ctx, p, originals); err != nil || p.Verdict != valid {
			return err
		}
		return requireRejection(m, p.History)
	}
}

// doer is the client of a workload with the user's operations.
type doer[I, O any] interface {
	Do(ctx context.Context, input I) (O, error)
}

// generated returns a workload with the user's operations. describe and encode
// convert an input and an output for the history.
func generated[C doer[I, O], I, O any](check checker, inputs Inputs[I], connect func(context.Context, *Node) (C, error),
	describe func(input I, isWrite bool) request, encode func(O) history.Value,
) Workload {
	if inputs.Write == nil {
		check.err = errors.Join(check.err, errors.New("no Inputs.Write: a workload must change the state"))
	}
	calling := func(generate func(Draw) I, isWrite bool) operation[C] {
		observes := !isWrite || inputs.Read == nil
		return func(ctx context.Context, c *client, conn C, key int) error {
			input := generate(Draw{Key: key, Unique: c.run.uniqueValue(), Rand: c.random})
			q := describe(input, isWrite)
			q.original = &original{input: input, isWrite: isWrite}
			var result history.Value
			err := c.submit(ctx, q, func(ctx context.Context) (history.Value, error) {
				output, err := conn.Do(ctx, input)
				if err != nil {
					return history.Nil, err
				}
				q.original.output = output
				result = encode(output)
				return result, nil
			})
			if err == nil && observes {
				c.observeChange(result)
			}
			return err
		}
	}

	write := calling(inputs.Write, true)
	if inputs.Read != nil {
		read := calling(inputs.Read, false)
		return mix(check, connect, write, read, read)
	}
	w := mix(check, connect, write, write, nil)
	w.read = nil
	return w
}

// observeChange notes whether a result differs from the client's first one.
func (c *client) observeChange(result history.Value) {
	if c.firstResult == nil {
		c.firstResult = &result
	}
	c.observe(result != *c.firstResult, nil)
}
