package follow

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/linearizability/engine/frontier"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Checker checks a history whose events come one by one. Only one goroutine may
// use it at a time.
type Checker struct {
	options Options
	status  Status // without the fields that Status computes
	// given is the caller's model, and model the one that is checked.
	given, model model.Model
	account      *account.Account
	reading
	start
	anyKnown bool // the model has used an operation of known outcome

	pairing *pairing
	current *operation // of the latest event
	objects []*object  // in order of their first operations
	byKey   map[history.Value]*object

	// begin holds the events so far, while keeps is true. They serve to begin
	// again, and to ask whether another initial state explains a violation.
	begin      []history.Event
	keeps      bool
	toBeJudged []history.Event // events to judge again, after a restart
	closed     bool
	err        error // a flaw of the input
}

// ErrClosed is the error of Add after Close.
var ErrClosed = errors.New("follow: an event after the end of the history")

// New returns a Checker of histories of m. Operations of different
// history.Operation.Key belong to different objects. The error lists everything
// that is wrong with the options.
func New(m model.Model, o Options) (*Checker, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, err
	}
	a, err := account.New(o.Name, o.Readings, account.Subject{Model: m, Stream: true, StartsEmpty: o.StartsEmpty, Missing: o.Missing})
	if err != nil {
		return nil, err
	}
	if m.Name() == "etcd" {
		a.Assume(0, "reads of old revisions may not be checked without the whole history")
	}
	c := &Checker{options: o, given: m, account: a, keeps: o.Infer > 0}
	c.owners = map[string]int64{}
	c.reread()
	return c, nil
}

// restart begins from the first event, with m.
func (c *Checker) restart(m model.Model, initWhy string) {
	c.model, c.status, c.toBeJudged = m, Status{Model: m, InitWhy: initWhy}, c.begin
	c.excused, c.startQuestions = nil, nil
	c.anyKnown = false
	c.pairing, c.objects, c.byKey = newPairing(c.options.Name), nil, map[history.Value]*object{}
}

// Add takes the next event, and checks the events of its object that can be
// checked if they are a batch. A flaw of the history is an error of type
// *history.Error, by the rules of history.Builder; no event may be added after
// it. When ctx ends, Add returns its cause; the event has been taken
// nevertheless, and will be checked later.
func (c *Checker) Add(ctx context.Context, e history.Event) error {
	if err := c.goOn(ctx); err != nil {
		return err
	}
	if c.closed {
		return ErrClosed
	}
	if err := c.admit(&e); err != nil {
		return c.keep(err)
	}
	if c.keeps && len(c.begin) >= c.options.Infer {
		c.release(ctx)
	}
	if c.keeps {
		c.begin = append(c.begin, e)
	}
	if err := c.take(ctx, e); err != nil {
		return c.keep(err)
	}
	return c.goOn(ctx)
}

// keep remembers an error that is a flaw of the input.
func (c *Checker) keep(err error) error {
	var flaw *history.Error
	if errors.As(err, &flaw) {
		if c.unsound != nil { // the likely cause
			err = c.unsound
		}
		c.err = err
	}
	return err
}

// goOn checks the events that must be checked again.
func (c *Checker) goOn(ctx context.Context) error {
	for c.err == nil && len(c.toBeJudged) > 0 {
		e := c.toBeJudged[0]
		c.toBeJudged = c.toBeJudged[1:]
		if err := c.take(ctx, e); err != nil {
			return c.keep(err)
		}
	}
	return c.err
}

func (c *Checker) take(ctx context.Context, e history.Event) error {
	if e.External {
		c.status.Ignored++
		return nil
	}
	if err := c.pair(e); err != nil {
		return err
	}
	if e.Type != history.EventInvoke {
		if restarted, err := c.observe(); restarted || err != nil {
			return err
		}
	}
	return c.apply(ctx, e.Type)
}

// pair makes the operation of e the current one.
func (c *Checker) pair(e history.Event) (err error) {
	if c.current, err = c.pairing.add(e); err == nil {
		c.status.Events++
	}
	return err
}

// apply passes an event of the current operation to its object.
func (c *Checker) apply(ctx context.Context, event history.EventType) error {
	op := c.current
	if event == history.EventInvoke {
		op.object = c.objectOf(op.Key)
		op.object.add(moment{op: op})
		c.status.Operations++
	} else if err := c.complete(op); err != nil {
		return err
	}
	o := op.object
	for o.waiting() > c.options.Window {
		if err := c.giveUp(o.queue[o.ready].op); err != nil {
			return err
		}
	}
	return c.judge(ctx, o, c.options.Batch)
}

func (c *Checker) objectOf(key history.Value) *object {
	o, known := c.byKey[key]
	if !known {
		o = newObject(key, model.OfKey(c.model, key), c.options.Configurations)
		c.byKey[key] = o
		c.objects = append(c.objects, o)
	}
	return o
}

// complete settles an operation with its outcome, unless it was given up before.
func (c *Checker) complete(op *operation) error {
	c.account.Rewrite(&op.Operation)
	switch op.Status {
	case history.Info:
		c.status.Unknown++
	case history.OK:
		c.status.Succeeded++
	}
	switch {
	case op.givenUp && op.Status != history.Info:
		c.status.Late++
		return nil
	case op.givenUp:
		return nil
	}
	if err := c.settle(op, &op.Operation); err != nil {
		return err
	}
	if op.Status != history.Info {
		op.object.add(moment{op, true})
	}
	return nil
}

// giveUp settles an operation as one of unknown outcome, for good.
func (c *Checker) giveUp(op *operation) error {
	op.givenUp = true
	c.status.GivenUp++
	return c.unknown(op)
}

func (c *Checker) unknown(op *operation) error {
	as := op.Operation
	as.Status, as.Return, as.Output = history.Info, history.Never, history.Nil
	return c.settle(op, &as)
}

// settle decides that op is checked as if it were the operation as.
func (c *Checker) settle(op *operation, as *history.Operation) error {
	action, err := model.Decode(c.model, as)
	if err != nil && !errors.Is(err, model.ErrUnknownFunction) && c.account.Questions() != nil {
		action, err = model.Action{}, nil // an answer may give the result a meaning
	}
	if err != nil {
		return &history.Error{Name: c.options.Name, Line: int(op.CallLine), Msg: fmt.Sprintf("model %s: %v", c.model.Name(), err)}
	}
	op.action, op.settled = action, true
	c.anyKnown = c.anyKnown || action.Known && action.Op != model.Skip
	if as.Status == history.OK && settles(c.model, action) {
		op.object.settled = min(op.object.settled, as.Return)
	}
	op.object.advance()
	return nil
}

// judge checks the events of an object that can be checked, if there are least
// or more.
func (c *Checker) judge(ctx context.Context, o *object, least int) error {
	for o.stream != nil && o.judgeable() >= least {
		n := min(o.judgeable(), c.options.Batch)
		death, err := o.judge(ctx, c, n)
		if err != nil {
			return err
		}
		c.status.Judged += int64(n)
		if death == nil {
			continue
		}
		if c.tryAnotherStart() {
			return nil
		}
		if c.unsound != nil {
			return c.unsound
		}
		c.report(ctx, o, death)
		o.end()
	}
	return nil
}

// report files the end of an object's search as a violation or a doubt.
func (c *Checker) report(ctx context.Context, o *object, death *frontier.Death) {
	v := c.violation(o, death)
	if !death.Certain {
		c.status.Doubts = append(c.status.Doubts, v)
		return
	}
	confirmed := c.confirm(ctx, o, v)
	if confirmed == nil {
		c.excuse(v)
		return
	}
	c.status.Violations = append(c.status.Violations, confirmed)
}

// Flush checks all events that can be checked, however few. Its errors are those
// of Add.
func (c *Checker) Flush(ctx context.Context) error {
	for {
		if err := c.goOn(ctx); err != nil {
			return err
		}
		for _, o := range c.objects {
			if err := c.judge(ctx, o, 1); err != nil {
				return c.keep(err)
			}
			if len(c.toBeJudged) > 0 {
				break
			}
		}
		if len(c.toBeJudged) == 0 {
			return nil
		}
	}
}

// Close ends the history: the outcomes of open operations count as unknown, and
// all events are checked. Its errors are those of Add; when ctx has ended, Close
// may be called again.
func (c *Checker) Close(ctx context.Context) error {
	c.closed = true
	for {
		if err := c.goOn(ctx); err != nil {
			return err
		}
		open := c.openOperations()
		restarted, err := c.observeOpen(open)
		if err != nil {
			return c.keep(err)
		}
		if restarted {
			continue
		}
		for _, op := range open {
			if op.settled {
				continue
			}
			if err := c.unknown(op); err != nil {
				return c.keep(err)
			}
		}
		before := c.pairing
		if err := c.Flush(ctx); err != nil {
			return err
		}
		if c.pairing == before { // otherwise the check has begun again, and operations are open again
			break
		}
	}
	if err := c.decideExcused(ctx); err != nil {
		return err
	}
	return c.keep(c.account.Complete())
}
