package scale

import (
	"context"
	"fmt"
	"sync"
)

// change is what a task does to a replica.
type change struct {
	replica int64
	// start is false for a drain, followed by a stop.
	start bool
}

type ending struct {
	change
	err error
}

// tasks calls the platform in the background, so that a long drain delays no round.
// At most one task runs for each replica. Only the term's goroutine uses the fields.
type tasks struct {
	*instance
	running map[int64]bool
	// last has the result of the last attempt of each change that is still due.
	last map[change]error
	// done is read only between rounds. So a task that is not running had ended
	// before the platform's list was requested, and the list must show its effect.
	done  chan ending
	group sync.WaitGroup
}

func newTasks(in *instance) *tasks {
	return &tasks{instance: in, running: map[int64]bool{}, last: map[change]error{}, done: make(chan ending)}
}

// launch starts the tasks that are due, unless they are running.
func (t *tasks) launch(ctx context.Context, start, remove []int64) {
	previous := t.last
	t.last = map[change]error{}
	attempt := func(c change) {
		err, attempted := previous[c]
		if attempted {
			t.last[c] = err
		}
		if t.running[c.replica] {
			return
		}
		if attempted && err == nil {
			t.report(t.ineffective(c))
		}
		t.running[c.replica] = true
		t.group.Go(func() {
			o := ending{c, t.execute(ctx, c)}
			select {
			case t.done <- o:
			case <-ctx.Done():
			}
		})
	}
	for _, n := range start {
		attempt(change{replica: n, start: true})
	}
	for _, n := range remove {
		attempt(change{replica: n})
	}
}

// ineffective describes a change that has succeeded, but does not show in the list.
func (t *tasks) ineffective(c change) error {
	name := replicaName(t.Name, c.replica)
	if c.start {
		return fmt.Errorf("%s was started, but the platform does not list it: starting it again", name)
	}
	return fmt.Errorf("%s was stopped, but the platform still lists it: stopping it again", name)
}

// execute runs on the goroutine of a task.
func (t *tasks) execute(ctx context.Context, c change) error {
	name := replicaName(t.Name, c.replica)
	if c.start {
		if err := t.starts.do(ctx, t.Timeout, func(ctx context.Context) error { return t.Platform.Start(ctx, name) }); err != nil {
			return fmt.Errorf("start %s: %w", name, err)
		}
		return nil
	}
	if err := t.drains.do(ctx, t.DrainTimeout, func(ctx context.Context) error { return t.Platform.Drain(ctx, name) }); err != nil {
		return fmt.Errorf("drain %s, which keeps running until that succeeds: %w", name, err)
	}
	if err := t.stops.do(ctx, t.Timeout, func(ctx context.Context) error { return t.Platform.Stop(ctx, name) }); err != nil {
		return fmt.Errorf("stop %s: %w", name, err)
	}
	return nil
}

// finish takes an outcome from done.
func (t *tasks) finish(o ending) {
	delete(t.running, o.replica)
	t.last[o.change] = o.err
	if o.err != nil {
		t.report(o.err)
	}
}

// unstarted returns the replicas whose last start has failed.
func (t *tasks) unstarted() (numbers []int64) {
	for c, err := range t.last {
		if c.start && err != nil {
			numbers = append(numbers, c.replica)
		}
	}
	return numbers
}
