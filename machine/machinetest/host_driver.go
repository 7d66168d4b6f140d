package machinetest

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// Waits are counted in ticks, not read from a clock. However long the process
// stalls, that uses up one tick.
const (
	tick = time.Millisecond
	// syncTicks is how long a sync takes.
	syncTicks = 20
	// maxTicks is how long the check waits before it gives up undecided.
	maxTicks = 60_000
	// overtakeTicks is how long a request waits before later ones are sent to
	// overtake it, and how long each of those may take.
	overtakeTicks = 500
	// A request is dropped if maxOvertakes requests overtake it, which begin at
	// least overtakeGapTicks apart. That outlasts a stall of one thread.
	maxOvertakes     = 100
	overtakeGapTicks = 100
)

// call is a request to the probe. The monitor's lock guards its fields.
type call struct {
	op operation
	// delay is how long the step takes.
	delay time.Duration
	timer token
	// optional means that the call is not retried if the host rejects it.
	optional bool

	token token
	// The probe sets these.
	id               machine.RequestID
	stepped, replied bool
	reply            token
	timerWasPending  bool

	// returns counts the returns of Host.Request, and err is the last error.
	returns int
	err     error
	done    bool
}

// driver makes the requests to one incarnation of a host.
type driver struct {
	*monitor
	host Host
	// ctx ends with the incarnation.
	ctx context.Context
	// callers counts the goroutines of submit. The monitor's lock guards it.
	callers int
}

// submit makes a request on another goroutine.
func (d *driver) submit(c *call) *call {
	d.mu.Lock()
	defer d.mu.Unlock()
	c.token = d.newToken(requestRole)
	d.calls[c.token] = c
	d.callers++
	go func() {
		for {
			result, err := d.host.Request(d.ctx, c.token)
			if retry := d.observeReturn(c, result, err); !retry {
				return
			}
			time.Sleep(tick)
		}
	}()
	return c
}

// observeReturn checks what Host.Request has returned.
func (d *driver) observeReturn(c *call, result machine.Result, err error) (retry bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	c.returns++
	c.err = err
	switch {
	case d.ended:
	case err == nil && c.replied && result == machine.Result(c.reply):
		d.requireSync("reply before its sync", c.reply, "returned")
	case err == nil:
		evidence := fmt.Sprintf("Request returned %v and no error for %v, which is not the machine's reply to it", result, c.token)
		d.fail(broken("wrong reply", evidence,
			"Give each pending request its own ID, and return an error if the machine refuses it"))
	case !c.stepped && !c.optional:
		return true // an overloaded host may reject a request
	case c.stepped && c.op != opRefuse:
		d.fail(undecided("the machine accepted %v, but Request returned an error instead of waiting for the reply: %w", c.token, err))
	}
	c.done = true
	d.callers--
	return false
}

// do makes a request, and waits for its response.
func (d *driver) do(c *call) error { return d.awaitResponses(d.submit(c)) }

// poll evaluates condition under the monitor's lock at each tick. It reports
// whether the condition became true within maxTicks.
func (d *driver) poll(condition func() bool) bool {
	for range maxTicks {
		d.mu.Lock()
		met := condition()
		d.mu.Unlock()
		if met {
			return true
		}
		time.Sleep(tick)
	}
	return false
}

// await waits for a condition. Without it the check is undecided, for the
// reason in missing.
func (d *driver) await(missing string, condition func() bool) error {
	var failure error
	met := d.poll(func() bool {
		failure = d.failure
		return failure != nil || condition()
	})
	if !met {
		return undecided("after a minute, %s", missing)
	}
	return failure
}

// awaitCallers reports whether all goroutines of submit have ended.
func (d *driver) awaitCallers() bool {
	return d.poll(func() bool { return d.callers == 0 })
}

func (d *driver) awaitResponses(calls ...*call) error {
	return d.awaitCalls(calls, func(*call) bool { return false })
}

// awaitCalls waits until each call is done or has got far enough.
//
// Silence alone does not show that a call was dropped, because the host may be
// slow. So awaitCalls sends later requests, one after the other. A host that
// serves many of them, while none of the calls returns, is not slow.
func (d *driver) awaitCalls(calls []*call, farEnough func(*call) bool) error {
	var (
		later     *call // the request that tries to overtake
		laterAge  int   // in ticks
		overtakes int
		returns   int
	)
	for range maxTicks {
		s := d.inspect(calls, farEnough, later)
		if s.failure != nil || s.waiting == nil {
			return s.failure
		}
		if s.returns > returns {
			returns = s.returns
			overtakes = 0
		}
		overtaken := s.laterDone && laterAge >= overtakeGapTicks
		if overtaken {
			overtakes++
		}
		if overtakes == maxOvertakes {
			evidence, remedy := d.explain(s.waiting)
			return broken("dropped request", fmt.Sprintf("%s, while the host served %d later requests", evidence, overtakes), remedy)
		}
		// The host may drop a later request too, so none is awaited for long.
		if overtaken || laterAge == overtakeTicks {
			later = d.submit(&call{op: opWrite})
			laterAge = 0
		}
		laterAge++
		time.Sleep(tick)
	}

	s := d.inspect(calls, farEnough, later)
	if s.failure != nil || s.waiting == nil {
		return s.failure
	}
	evidence, remedy := d.explain(s.waiting)
	return undecided("after a minute, %s. The host is stalled, or has dropped the request. %s", evidence, remedy)
}

// callStatus is the state of awaited calls at one moment.
type callStatus struct {
	failure error
	// waiting is the first call that is still awaited, or nil.
	waiting   *call
	returns   int
	laterDone bool
}

func (d *driver) inspect(calls []*call, farEnough func(*call) bool, later *call) callStatus {
	d.mu.Lock()
	defer d.mu.Unlock()
	s := callStatus{failure: d.failure, laterDone: later != nil && later.done}
	for _, c := range calls {
		s.returns += c.returns
		if s.waiting == nil && !c.done && !farEnough(c) {
			s.waiting = c
		}
	}
	return s
}

// explain says how far a call without a response has got.
func (d *driver) explain(c *call) (evidence, remedy string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case !c.stepped && c.err != nil:
		return fmt.Sprintf("%v has not reached the machine, and its last attempt failed with %q", c.token, c.err),
			"Pass each request to the machine"
	case !c.stepped:
		return fmt.Sprintf("%v has neither reached the machine nor returned an error", c.token),
			"If the input queue is full, wait or return an error"
	case c.op == opRefuse:
		return fmt.Sprintf("the machine refused %v, and its caller still waits", c.token),
			"If a Request step leaves the Output empty, return an error to the caller"
	case !c.replied:
		return fmt.Sprintf("%v waits in the machine for a Flush that has not come", c.token),
			"Step Flush after each burst of inputs"
	}
	return fmt.Sprintf("the machine replied to %v, and its caller still waits", c.token),
		"Deliver each reply as soon as the batch in its After field is durable"
}
