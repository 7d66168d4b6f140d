package follow

import (
	"cmp"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// operation is an operation of the input, from its invocation until nothing
// needs it any more.
type operation struct {
	history.Operation
	number int64 // from 0, in order of invocation
	object *object
	// settled is true when action is decided: the operation has completed, or
	// it was given up, so that its outcome does not count.
	settled bool
	givenUp bool
	action  model.Action // if settled
}

// pairing makes operations from events. It uses a history.Builder, so that
// exactly the rules of Builder hold. A Builder remembers all operations. So
// from time to time pairing replaces it by a new one, and tells the new one
// only what the rules depend on: which operations are open, and which processes
// ended with an operation of unknown outcome.
type pairing struct {
	builder history.Builder
	// open holds the open operations, by process or, if the source names none,
	// by their place in the builder.
	open       map[int64]*operation
	hasProcess bool
	position   int64 // of the next event
	operations int64 // invoked so far
	fewest     int   // the least number of operations before a builder is replaced
	limit      int   // the number of operations at which the builder is replaced
	// invokedKey is the first key of an invocation, and firstKey that of any event.
	invokedKey, firstKey history.Value
}

// completed is the time of return that marks an operation of the builder as
// completed. The time given by the source is kept outside of the builder.
const completed = 0

func newPairing(name string) *pairing {
	const fewest = 1 << 12
	return &pairing{builder: history.Builder{Name: name}, open: map[int64]*operation{}, fewest: fewest, limit: fewest}
}

// add takes an event of a client and returns the operation that it invokes or
// completes. The operation includes what the event says. Errors are of type
// *history.Error.
func (p *pairing) add(e history.Event) (*operation, error) {
	told := e
	told.Time = completed
	if e.Type == history.EventInvoke {
		told.Time = history.NoTime
	}
	if err := p.builder.Add(told); err != nil {
		return nil, err
	}
	p.hasProcess, p.firstKey = e.HasProcess, cmp.Or(p.firstKey, e.Key)
	position := p.position
	p.position++
	if e.Type == history.EventInvoke {
		p.invokedKey = cmp.Or(p.invokedKey, e.Key)
		return p.invoke(e, position), nil
	}
	return p.complete(e, position), nil
}

func (p *pairing) invoke(e history.Event, position int64) *operation {
	place := p.builder.Len() - 1
	op := &operation{Operation: *p.builder.Operation(place), number: p.operations}
	p.operations++
	op.Call, op.CallTime = position, e.Time
	if e.Client != "" {
		op.Terms = &history.Terms{Client: e.Client}
	}
	if e.HasProcess {
		p.open[e.Process] = op
	} else {
		op.Process = op.number
		p.open[int64(place)] = op
	}
	if p.builder.Len() >= p.limit {
		p.replace()
	}
	return op
}

func (p *pairing) complete(e history.Event, position int64) *operation {
	id := e.Process
	if !e.HasProcess {
		for place := range p.open {
			if p.builder.Operation(int(place)).ReturnTime == completed {
				id = place
			}
		}
	}
	op := p.open[id]
	delete(p.open, id)
	op.ReturnLine, op.ReturnTime = int32(e.Line), e.Time
	op.Defined = e.Defined
	if op.Hint = e.Hint; e.Hint != history.NoHint && e.Type == history.EventInfo {
		op.Span = int32(position - op.Call)
	}
	switch e.Type {
	case history.EventOK:
		op.Status, op.Return, op.Output = history.OK, position, e.Value
	case history.EventFail:
		op.Status, op.Return, op.Output = history.Fail, position, e.Value
	}
	return op
}

// replace begins a new builder, and tells it what the rules need to know of the
// old one.
func (p *pairing) replace() {
	old := p.builder.History().Operations
	next := history.Builder{Name: p.builder.Name}
	tell := func(e history.Event) {
		e.HasProcess = p.hasProcess
		if err := next.Add(e); err != nil {
			panic("follow: a builder refuses what another one accepted: " + err.Error())
		}
	}
	open := make(map[int64]*operation, len(p.open))
	// A completed operation changes no rule, but tells the builder whether
	// events have processes, and where they have keys.
	tell(history.Event{Type: history.EventInvoke, F: "none", Key: p.invokedKey})
	tell(history.Event{Type: history.EventOK, Time: completed, Key: p.firstKey})
	for place := range old {
		op := &old[place]
		isOpen := op.ReturnTime != completed
		if !isOpen && (op.Status != history.Info || !p.hasProcess) {
			continue
		}
		id := op.Process
		if !p.hasProcess {
			id = int64(place)
		}
		tell(history.Event{
			Type: history.EventInvoke, Process: op.Process, F: op.F, Key: op.Key, Value: op.Input,
			Time: history.NoTime, Line: int(op.CallLine),
		})
		if !isOpen {
			tell(history.Event{Type: history.EventInfo, Process: op.Process, Time: completed, Line: int(op.ReturnLine)})
			continue
		}
		if p.hasProcess {
			open[id] = p.open[id]
		} else {
			open[int64(len(next.History().Operations)-1)] = p.open[id]
		}
	}
	p.builder, p.open = next, open
	p.limit = max(p.fewest, 2*len(next.History().Operations))
}
