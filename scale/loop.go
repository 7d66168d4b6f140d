package scale

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/callback"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/lock"
)

// Platform runs the replicas of one service, for example as processes, containers
// or virtual machines. The loop names them: "api-1", "api-2" and so on for the
// service "api".
//
// All instances of a loop must see the same replicas. The methods are called
// concurrently, and again after a failure or a failover, so they must be
// idempotent. Their contexts carry the leader's fencing token, and end with the
// call: a replica must outlive the context of Start.
//
// A panic in Replicas, as in Loop.Load, counts as an error of that call. A panic in
// one of the other methods ends the process.
type Platform interface {
	// Replicas lists each replica from the moment that Start returns until it has
	// exited. That includes those that are starting or draining.
	Replicas(ctx context.Context) ([]Replica, error)
	// Start starts a replica, unless one with that name exists. It does not wait
	// until the replica is ready. A replica that has died is started again under
	// the same name.
	Start(ctx context.Context, name string) error
	// Drain stops new requests from reaching a replica, and returns nil when those
	// in flight have finished, or if the replica does not exist. To cut requests
	// off after a grace period, return nil at its end. That must be before ctx
	// ends (see Loop.DrainTimeout): a later result does not count.
	Drain(ctx context.Context, name string) error
	// Stop ends a replica, and returns nil when it does not exist any more. It is
	// called only after Drain has returned nil.
	Stop(ctx context.Context, name string) error
}

// Replica is an entry in the list of a [Platform].
type Replica struct {
	// Name is the name that was passed to Start.
	Name string
	// Ready reports whether the replica serves requests.
	Ready bool
}

// Loop scales a service. In each round it samples the load, decides, records the
// decision in a store, and then starts, drains and stops replicas.
//
// Run the same Loop in several processes. One of them is elected and acts, and its
// successor continues with the stored samples and finishes its drains. A deposed
// leader cannot record a decision, and a decision to stop a replica is never
// reversed. So a late call of that leader stops no replica that is needed.
//
// A round in which Load or Platform.Replicas fails, times out or returns nonsense
// is reported, and does not scale down. Neither does one in which a replica is
// not listed, or in which one of an earlier scale-down still is. The loop does
// give up replicas that fail to start, once the load does not need them.
//
// See [docs/build/scale.md].
//
// [docs/build/scale.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/scale.md
type Loop struct {
	// Name is the name of the service: 1 to 100 bytes, without a slash. The
	// election is named "scale/NAME", and the keys begin with "scale/NAME/".
	Name string
	// Instance describes this process to callers of the lock service's Who and
	// Observe. It may be empty.
	Instance string
	// Policy makes the decisions. Its Max must be at most 10,000, and its longest
	// window, including Predict.Days, must hold at most 200,000 samples.
	Policy Policy

	// Load returns the load of the whole service, in the unit of Policy.Target.
	// Measure it in front of the replicas, such as at a gateway, and include the
	// requests that fail or find no replica. Return an error, and not 0, if the
	// load is unknown.
	Load func(ctx context.Context) (float64, error)
	// Platform runs the replicas.
	Platform Platform
	// Election chooses the instance that acts: pass [ElectedBy] of a lock client.
	Election Election
	// Store keeps the samples and the names of the replicas, at one transaction
	// for each round. For a kv/cluster, pass the result of its Strong method.
	Store kv.Store

	// Every is the interval between rounds. It must be less than Policy.MaxAge.
	// 0 means 15 s.
	Every time.Duration
	// Timeout limits each call of Load, Platform and Store, except for Drain.
	// 0 means 10 s.
	Timeout time.Duration
	// DrainTimeout limits each call of Platform.Drain. When it has passed, the
	// loop reports that and calls Drain again. It never stops a replica that has
	// not drained. 0 means 5 minutes.
	DrainTimeout time.Duration

	// OnDecision, if not nil, is called in each round of the acting instance, with
	// the decision that it has recorded. An unknown load is NaN.
	OnDecision func(Sample, Decision)
	// OnError is called for each problem, and again while the problem lasts. If it
	// is nil, problems are logged to [slog.Default]. Both functions are called on
	// the goroutine of Run, and must not block.
	OnError func(error)
}

const (
	defaultEvery        = 15 * time.Second
	defaultTimeout      = 10 * time.Second
	defaultDrainTimeout = 5 * time.Minute

	maxNameBytes = 100
	// maxLoopReplicas bounds the roster, which each round writes, and the goroutines.
	maxLoopReplicas = 10_000
	// maxSamples allows the longest daily pattern at the default interval.
	maxSamples = 200_000
)

// errClosed matches the ErrClosed of every service.
var errClosed = outcome.Closed("closed")

// Run takes part in the election, and scales the service while this instance leads.
// When ctx ends, it hands over and returns nil. The replicas keep running.
//
// Run returns an error if a field is invalid, or if the lock client or Store is closed.
// It passes all other problems to OnError, and continues.
func (l Loop) Run(ctx context.Context) error {
	l.Every = cmp.Or(l.Every, defaultEvery)
	l.Timeout = cmp.Or(l.Timeout, defaultTimeout)
	l.DrainTimeout = cmp.Or(l.DrainTimeout, defaultDrainTimeout)
	if err := l.validate(); err != nil {
		return err
	}
	in := &instance{Loop: l}
	for {
		err := in.lead(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if errors.Is(err, errClosed) {
			return fmt.Errorf("scale: %s: %w", l.Name, err)
		}
		in.report(err)
		// An error that returns at once must not cause a busy loop.
		select {
		case <-time.After(l.Every):
		case <-ctx.Done():
			return nil
		}
	}
}

func (l *Loop) validate() error {
	var w faults
	named := l.Name != "" && len(l.Name) <= maxNameBytes && !strings.Contains(l.Name, "/")
	expect(&w, named, "Loop.", "Name", fmt.Sprintf("%.110q", l.Name), "1 to 100 bytes without a slash")
	expect(&w, len(l.Instance) <= lock.MaxNote, "Loop.", "Instance", fmt.Sprint(len(l.Instance), " bytes long"), fmt.Sprint("at most ", lock.MaxNote))
	expect(&w, l.Load != nil, "Loop.", "Load", "nil", "a function that measures the load")
	expect(&w, l.Platform != nil, "Loop.", "Platform", "nil", "what runs the replicas")
	expect(&w, l.Election.lead != nil, "Loop.", "Election", "unset", "ElectedBy of a client of the lock service")
	expect(&w, l.Store != nil, "Loop.", "Store", "nil", "a key-value store")
	expect(&w, l.Every > 0, "Loop.", "Every", l.Every, "at least 0")
	expect(&w, l.Timeout > 0, "Loop.", "Timeout", l.Timeout, "at least 0")
	expect(&w, l.DrainTimeout > 0, "Loop.", "DrainTimeout", l.DrainTimeout, "at least 0")
	if err := l.Policy.Validate(); err != nil {
		return errors.Join(append(w, err)...)
	}
	expect(&w, l.Policy.Max <= maxLoopReplicas, "Loop.", "Policy.Max", l.Policy.Max, "at most 10,000")
	expect(&w, l.Every < l.Policy.MaxAge, "Loop.", "Every", l.Every,
		fmt.Sprintf("less than Policy.MaxAge (%v), or the service never scales down", l.Policy.MaxAge))
	reach := l.Policy.reach()
	expect(&w, l.Every < 0 || l.Every >= reach/maxSamples, "Loop.", "Every", l.Every,
		fmt.Sprintf("at least %v, because the policy looks back %v and the loop keeps at most 200,000 samples", reach/maxSamples, reach))
	return errors.Join(w...)
}

// instance is one call of Run.
type instance struct {
	Loop
	// The calls of the user's functions outlast a term if they ignore their context.
	loads, lists, starts, drains, stops calls
	// panics logs the stack of a panic, which its error leaves out.
	panics callback.Panics
}

func (in *instance) report(err error) {
	err = fmt.Errorf("scale: %s: %w", in.Name, err)
	in.panics.Note(slog.Default(), time.Now(), err)
	if in.OnError == nil {
		slog.Warn("the autoscaler has a problem", "error", err)
		return
	}
	in.OnError(err)
}

// lead wins the election, acts for one term, and returns why the term has ended.
func (in *instance) lead(ctx context.Context) error {
	held, err := in.campaign(ctx)
	if err != nil {
		return fmt.Errorf("wait for the election: %w", err)
	}
	err = held.Run(ctx, func(ctx context.Context) error { return runTerm(ctx, in, held.Token()) })
	return fmt.Errorf("this instance has stopped acting: %w", err)
}

// campaign waits until this instance is elected. Lead blocks both behind a healthy
// leader and while the lock service is unreachable, so a query tells the two apart.
func (in *instance) campaign(ctx context.Context) (held Leadership, err error) {
	election := "scale/" + in.Name
	waiting, elected := context.WithCancel(context.WithoutCancel(ctx))
	go func() {
		defer elected()
		held, err = in.Election.lead(ctx, election, in.Instance)
	}()
	for {
		select {
		case <-waiting.Done():
			return held, err
		case <-time.After(in.Every):
		}
		query, cancel := context.WithTimeout(waiting, in.Timeout)
		_, failure := in.Election.who(query, election)
		cancel()
		if failure != nil && waiting.Err() == nil {
			in.report(fmt.Errorf("the lock service does not respond, so this instance cannot take over: %w", failure))
		}
	}
}
