package frontier

import (
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// MaxOpen is the largest number of operations of known outcome that may be open
// at once in a Stream.
const MaxOpen = maxOpen

// Event is the call or the return of an operation, as input for a Stream.
type Event struct {
	// Op is the number that the caller gives the operation. Each operation has
	// a different number.
	Op int64
	// IsReturn is true if the operation returns, and false if it is called.
	IsReturn bool
	// Action is the action of an operation that is called.
	Action model.Action
	// Returns says when an operation that is called will return. Only the order
	// of these numbers counts. It is history.Never if the outcome is unknown,
	// so that the operation has no return.
	Returns int64
}

// Death says where a Stream had no configuration left.
type Death struct {
	// Op is the operation at whose return no configuration was left.
	Op int64
	// Certain is true if the death proves that the events are not linearizable.
	// It is false if configurations had been left out.
	Certain bool
	// States are the possible states of the object before that return, if only
	// the operations take effect that had to by then. States that need other
	// open operations are not included.
	States []string
}

// Stream is a sweep over events that come in batches. It needs memory for open
// operations, but not for past ones. It keeps the configurations and the open
// operations. Operations of unknown outcome stay relevant forever; of these it
// keeps a count for each action. Each batch is a separate problem that begins
// with the configurations after the previous batch. Each batch numbers values
// and states again, and drops those that no configuration has.
//
// If there are too many configurations, a Stream first assumes that each
// operation of unknown outcome so far can happen any number of times. This
// allows more histories. So a death is still a proof, but violations may be
// missed. If this does not help, or if the model is not a register, the Stream
// keeps only the most promising configurations. These still prove that an order
// exists, but a death then proves nothing.
//
// A Stream is for one goroutine at a time. A copy continues independently, since
// Sweep replaces the slices and never changes their elements.
type Stream struct {
	model  model.Model
	most   int
	opaque bool // there was an operation that a register does not have

	open    mask
	opIn    [maxOpen]openOp
	pending []pendingClass
	used    [][]classCount // by config.used: counts by position in pending
	states  []stateOf      // by config.state
	front   []config

	missing bool // violations may be missed
	partial bool // configurations were left out
}

// openOp is an open operation of known outcome.
type openOp struct {
	id      int64
	action  model.Action
	returns int64
}

// pendingClass stands for the operations of unknown outcome that do the same.
type pendingClass struct {
	action  model.Action
	count   int32
	endless bool
}

// stateOf is a state of the object: the value of a register or a state of the
// model.
type stateOf struct {
	isValue bool
	value   history.Value
	state   model.State // if isValue is false
}

// NewStream returns a Stream that begins in the initial state of m. It keeps at
// most the given number of configurations, which must be at least 1.
func NewStream(m model.Model, configurations int) *Stream {
	return &Stream{
		model: m, most: max(configurations, 1), opaque: m.Shape() != model.Register,
		used: [][]classCount{nil}, states: []stateOf{{state: m.Init()}}, front: []config{{step: none}},
	}
}

// Open returns the number of operations of known outcome that are open.
func (s *Stream) Open() int { return s.open.count() }

// Configurations returns the number of configurations kept.
func (s *Stream) Configurations() int { return len(s.front) }

// Pending returns the number of different actions of unknown outcome that are
// kept.
func (s *Stream) Pending() int { return len(s.pending) }

// Exact reports whether the configurations are exactly those that the events so
// far allow. It is false if Misses or Partial is true.
func (s *Stream) Exact() bool { return !s.missing && !s.partial }

// Misses reports whether violations may be missed, because there are more
// configurations than the events allow.
func (s *Stream) Misses() bool { return s.missing }

// Partial reports whether configurations were left out, so that later deaths
// are not certain.
func (s *Stream) Partial() bool { return s.partial }

// Sweep processes the next events. If no configuration is left, it returns a
// Death, and the Stream must not be used any more. The error is the cause for
// which ctx ended, or says what is wrong with the events. After an error the
// Stream is as it was before, and the caller may try the events again.
func (s *Stream) Sweep(ctx context.Context, events []Event) (*Death, error) {
	b, err := s.batch(events)
	if err != nil {
		return nil, err
	}
	b.sweepOf(ctx)
	died, err := b.run(ctx)
	if err != nil {
		return nil, err
	}
	if died {
		return b.death(), nil
	}
	b.carry()
	return nil, nil
}

// tries are the numbers of configurations that are kept, one after the other,
// when not all can be kept.
var tries = [...]int{192, 1536, 12288}

// enough is the number of configurations after which a search for one operation
// ends when not all can be kept.
const enough = 1 << 12

// run sweeps over the batch. It tries the exact sweep first, and then those
// that lose the least.
func (b *batch) run(ctx context.Context) (died bool, err error) {
	s, w := b.stream, b.sweep
	if !s.partial {
		if s.missing {
			b.makeEndless()
		}
		if died, err = w.pass(s.most, true, 0); err == nil {
			return died, nil
		}
		if err := context.Cause(ctx); err != nil {
			return false, err
		}
		if !s.missing && b.exhaustible() {
			b.restart()
			b.makeEndless()
			if died, err = w.pass(s.most, true, 0); err == nil {
				s.missing = true
				return died, nil
			}
			if err := context.Cause(ctx); err != nil {
				return false, err
			}
		}
	}
	for _, width := range tries {
		b.restart()
		died, err = w.pass(min(width, s.most), false, 0)
		if cause := context.Cause(ctx); cause != nil {
			return false, cause
		}
		if err == nil && !died {
			break
		}
	}
	s.partial = s.partial || !w.exact
	if err != nil { // all searches ended with an error
		s.partial, died = true, true
	}
	return died, nil
}

// death returns the Death of the batch's sweep.
func (b *batch) death() *Death {
	w := b.sweep
	d := &Death{Op: b.ids[^w.events[w.at]], Certain: !b.stream.partial}
	seen := map[int32]bool{}
	before := w.front
	if len(before) == 0 {
		before = w.next
	}
	for i := range before {
		if n := before[i].state; !seen[n] {
			seen[n] = true
			d.States = append(d.States, b.describe(n))
		}
	}
	slices.Sort(d.States)
	return d
}

func (b *batch) describe(number int32) string {
	state := b.state(number)
	if state.isValue {
		return state.value.String()
	}
	return state.state.String()
}

// errorOf returns an error that says what is wrong with an event.
func errorOf(e *Event, what string) error {
	return fmt.Errorf("frontier: operation %d: %s", e.Op, what)
}
