package scale

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/tenet-go/tenet/internal/callback"
	"github.com/tenet-go/tenet/lock"
)

// term is the time in which one instance leads. It runs on the goroutine of Run.
type term struct {
	*instance
	journal journal
	tasks   *tasks
	// The term's clock showed origin at the monotonic time began.
	origin, began time.Time
	// sighted is the last round in which both Load and the platform responded.
	sighted time.Time
	// before is the platform's last list.
	before listing
	// unreadySince has the wanted replicas that are listed but not ready.
	unreadySince map[int64]time.Time
}

// runTerm acts until ctx ends, or until another instance may do better. It returns
// the reason, which is never nil.
func runTerm(ctx context.Context, in *instance, token lock.Token) error {
	t := &term{
		instance: in, tasks: newTasks(in),
		journal: journal{store: in.Store, prefix: "scale/" + in.Name + "/", timeout: in.Timeout, token: token},
	}
	// The tasks end before the lock is released.
	defer t.tasks.group.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	at, err := t.takeOver(ctx)
	if err != nil {
		return err
	}
	t.sighted = at
	for {
		if err := t.waitUntil(ctx, at); err != nil {
			return err
		}
		at = t.latestDue(at)
		if err := t.round(ctx, at); err != nil {
			return err
		}
		// The fault may be in this instance's network. A few rounds must fail first,
		// because a handover interrupts the drains.
		if blind := at.Sub(t.sighted); blind >= t.Timeout+3*t.Every {
			return fmt.Errorf("the load or the list of replicas has been unknown for %v, so another instance may try", blind)
		}
		// A round that is overdue is left out, so that the tasks' outcomes are read.
		at = t.latestDue(at).Add(t.Every)
	}
}

// takeOver reads what earlier leaders have stored, and returns the time of the
// first round.
func (t *term) takeOver(ctx context.Context) (time.Time, error) {
	if err := t.journal.claim(ctx); err != nil {
		return time.Time{}, err
	}
	discarded, err := t.journal.readSamples(ctx, time.Now().Add(t.Policy.MaxAge))
	if err != nil {
		return time.Time{}, err
	}
	if discarded != nil {
		t.report(fmt.Errorf("discarded the stored samples, which delays scaling down by one window: %w", discarded))
	}

	t.began = time.Now()
	t.origin = t.began.Round(0) // as in the store, without the monotonic reading
	if len(t.journal.history) == 0 {
		return t.origin, nil
	}
	// The last leader's clock may be a little ahead, and the samples must stay sorted.
	last := t.journal.history.latest().At
	t.origin = later(t.origin, last)
	return later(t.origin, last.Add(t.Every)), nil
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// now does not follow steps of the wall clock.
func (t *term) now() time.Time { return t.origin.Add(time.Since(t.began)) }

// latestDue returns the last time of a round that has come, given an earlier one.
// Samples get such times: with jitter, a limit for one interval would span two.
func (t *term) latestDue(earlier time.Time) time.Time {
	return earlier.Add(t.now().Sub(earlier).Truncate(t.Every))
}

// waitUntil takes the outcomes of tasks until the time of the next round.
func (t *term) waitUntil(ctx context.Context, at time.Time) error {
	timer := time.NewTimer(at.Sub(t.now()))
	defer timer.Stop()
	for {
		select {
		case <-timer.C:
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		case o := <-t.tasks.done:
			// The end of the term cancels the tasks, which is no fault of the platform.
			if ctx.Err() == nil {
				t.tasks.finish(o)
			}
		}
	}
}

// round samples, decides, records and acts. It returns an error only if the term
// must end.
func (t *term) round(ctx context.Context, at time.Time) error {
	load, loadErr := t.measure(ctx)
	replicas, listErr := t.list(ctx)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if loadErr == nil && listErr == nil {
		t.sighted = at
	}
	listed, nonsense := readListing(t.Name, replicas)
	current, adopted := t.adopt(listed)
	troubled := false
	for _, err := range []error{loadErr, listErr, nonsense, adopted} {
		if err != nil {
			t.report(err)
			troubled = true
		}
	}

	sample := Sample{At: at, Replicas: len(current.Wanted), Starting: len(current.unready(listed)), Load: load}
	history := t.journal.history
	history = append(history, sample)
	decision := t.Policy.Decide(t.now(), history)
	next, decision := current.follow(decision, listed, t.tasks.unstarted(), troubled)

	// Only a recorded roster is acted on. A deposed leader gets no further than this.
	if err := t.journal.record(ctx, next, history, t.Policy); err != nil {
		return err
	}
	if t.OnDecision != nil {
		t.OnDecision(sample, decision)
	}

	if listErr != nil {
		// Without a list, only the new replicas are known to need a start.
		added := filter(next.Wanted, func(n int64) bool { return !current.wants(n) })
		t.tasks.launch(ctx, added, nil)
		return nil
	}
	t.watch(at, next, listed)
	t.tasks.launch(ctx, next.missing(listed), next.retired(listed))
	return nil
}

// measure returns the load, or NaN and an error.
func (t *term) measure(ctx context.Context) (float64, error) {
	var load float64
	err := t.loads.do(ctx, t.Timeout, func(ctx context.Context) error {
		return callback.Run("Load", func() (err error) {
			load, err = t.Load(ctx)
			return err
		})
	})
	if err != nil {
		return math.NaN(), fmt.Errorf("measure the load: %w", err)
	}
	if load < 0 || !finite(load) {
		return math.NaN(), fmt.Errorf("the load is %v, expected a finite number of at least 0", load)
	}
	return load, nil
}

// list returns the platform's replicas, or none and an error.
func (t *term) list(ctx context.Context) ([]Replica, error) {
	var replicas []Replica
	err := t.lists.do(ctx, t.Timeout, func(ctx context.Context) error {
		return callback.Run("Platform.Replicas", func() (err error) {
			replicas, err = t.Platform.Replicas(ctx)
			return err
		})
	})
	if err != nil {
		return nil, fmt.Errorf("list the replicas: %w", err)
	}
	// A full scale-down and a full scale-up can overlap.
	if len(replicas) > 2*maxLoopReplicas {
		return nil, errors.New("the platform lists more than 20,000 replicas: list only those that the loop has started")
	}
	return replicas, nil
}

// adopt returns the roster with the replicas that the store does not know. If there
// are any, it also returns an error that says so.
func (t *term) adopt(l listing) (roster, error) {
	stored := t.journal.roster
	r := stored.adopt(l)
	if unknown := r.Wanted[len(stored.Wanted):]; len(unknown) > 0 {
		return r, fmt.Errorf("adopted %s, of which the store had no record", t.describe(unknown))
	}
	return r, nil
}

// watch reports the replicas that have vanished, and those that do not get ready.
func (t *term) watch(at time.Time, r roster, l listing) {
	if vanished := filter(r.missing(l), t.before.has); len(vanished) > 0 {
		t.report(fmt.Errorf("the platform has stopped listing %s, which will be started again", t.describe(vanished)))
	}
	t.before = l

	since := map[int64]time.Time{}
	var stuck []int64
	for _, n := range filter(r.unready(l), l.has) {
		first, known := t.unreadySince[n]
		if !known {
			first = at
		}
		since[n] = first
		if t.Policy.StartTimeout > 0 && at.Sub(first) >= t.Policy.StartTimeout {
			stuck = append(stuck, n)
		}
	}
	t.unreadySince = since
	if len(stuck) > 0 {
		t.report(fmt.Errorf("%s: not ready for %v (Policy.StartTimeout): end a replica to have it started again",
			t.describe(stuck), t.Policy.StartTimeout))
	}
}

// describe names one or more replicas in a message of bounded length.
func (t *term) describe(numbers []int64) string {
	first := replicaName(t.Name, numbers[0])
	if len(numbers) == 1 {
		return first
	}
	return fmt.Sprintf("%s and %d more", first, len(numbers)-1)
}
