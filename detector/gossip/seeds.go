package gossip

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector/internal/mesh"
	"github.com/tenet-go/tenet/internal/sched"
)

const (
	// maxSeeds limits the arguments of SetSeeds.
	maxSeeds = 1024
	// maxSeedBytes is the longest DNS name, with its final dot, and a port.
	maxSeedBytes = 254 + len(":65535")
)

// seedList is the current seeds. SetSeeds replaces it as a whole.
type seedList struct {
	names []string
	since time.Duration // after the start of the node
	// current ends when the list is replaced, or the node stops.
	current context.Context
	cancel  context.CancelFunc
}

func (n *Node) newSeedList(names []string, now time.Duration) seedList {
	current, cancel := context.WithCancel(n.running)
	return seedList{names: names, since: now, current: current, cancel: cancel}
}

// SetSeeds replaces [Config.Seeds] with at most 1,024 seeds, each a "host:port"
// of at most 260 bytes. After an error, the seeds are unchanged. It does not
// wait: see [Node.Join].
//
// If a seed is in another cluster with the same label and keys, the clusters
// merge for good. A removed seed is no longer greeted as a seed, but removing it
// does not remove a member. A member that is ready stays ready, and an empty
// list does not make a member ready.
//
// The member greets up to 16 seeds that are not members every 15 intervals, or
// every 3 while it is alone. A handshake with a removed seed may still
// complete, and a removed seed that has failed is still sought, like any failed
// member.
func (n *Node) SetSeeds(seeds ...string) error {
	if err := checkSeeds(seeds); err != nil {
		return fmt.Errorf("gossip: %w", err)
	}
	names := sortedSet(seeds)
	return n.call(func(now time.Duration) error {
		// Service discovery repeats its list, which must not restart a Join.
		if slices.Equal(names, sortedSet(n.seeds.names)) {
			return nil
		}
		n.seeds.cancel()
		n.seeds = n.newSeedList(names, now)
		// The failed lookups were those of the former seeds.
		n.warnings[unresolved].err = nil
		if n.joining != nil {
			n.joining.lookupErr = nil
		}
		n.mesh.ReplaceSeeds(now, len(names) > 0)
		return nil
	})
}

func sortedSet(names []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// checkSeeds returns an error that lists every invalid seed.
func checkSeeds(seeds []string) error {
	if len(seeds) > maxSeeds {
		return fmt.Errorf("there are %d seeds, expected at most %d: a few running members suffice", len(seeds), maxSeeds)
	}
	var wrong []error
	for _, seed := range seeds {
		err := checkSize("a seed", len(seed), maxSeedBytes)
		if err == nil {
			_, _, err = splitSeed(seed)
		}
		wrong = append(wrong, err)
	}
	return errors.Join(wrong...)
}

// joinAttempt is shared by the calls of Join that overlap.
type joinAttempt struct {
	lookupErr error
	// done is closed once reached and err are set.
	done    chan struct{}
	reached int
	err     error
}

// Join contacts every seed now, and returns how many of their addresses it has
// reached, not counting this member's own. [Node.Members] then has those seeds,
// and each of their members that they do not suspect, and that responds. A
// process that has restarted is listed only once its predecessor has departed.
// The other members of both clusters learn of each other by gossip.
//
// If it reaches none, the error says why. If there is no seed other than this
// member, it returns 0 and nil. Whatever the result, the member keeps retrying
// its seeds.
//
// Silent addresses delay it by about 3 intervals for every 64, and each seed
// whose member list does not arrive by 6. If ctx ends first, it returns the
// count so far with the context's error, and Members may be incomplete.
//
// The attempt outlasts ctx, and a call shares an attempt that is in progress.
// Each time that [Node.SetSeeds] changes the seeds, the attempt starts again, so
// give ctx a deadline if they change often.
//
// Each DNS name can delay it by 5 s more. A wrong [Config.Advertise] keeps the
// seeds' member lists from arriving.
func (n *Node) Join(ctx context.Context) (reached int, err error) {
	var attempt *joinAttempt
	err = n.call(func(now time.Duration) error {
		if n.joining == nil {
			n.joining = &joinAttempt{done: make(chan struct{})}
		}
		attempt = n.joining
		n.mesh.Join(now)
		return nil
	})
	if err != nil {
		return 0, err
	}
	select {
	case <-sched.Case(n.rt, attempt.done):
	case <-sched.Case(n.rt, n.done):
	case <-sched.Wait(n.rt, ctx.Done()):
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	if err := n.closing(); err != nil {
		return 0, err
	}
	if n.joining == attempt {
		return n.unfinishedJoin(ctx.Err())
	}
	return attempt.reached, attempt.err
}

// unfinishedJoin returns the result for a caller that stops waiting: the count
// so far, and what the attempt is waiting for.
func (n *Node) unfinishedJoin(ctxErr error) (reached int, err error) {
	progress := n.mesh.JoinProgress()
	switch {
	case progress == nil:
		return 0, fmt.Errorf("gossip: %w: the member is still resolving its seeds", ctxErr)
	case progress.Reached > 0:
		return progress.Reached, fmt.Errorf("gossip: %w: the member has reached a seed, and is still contacting other members", ctxErr)
	}
	err = fmt.Errorf("gossip: %w: no seed was reached so far", ctxErr)
	if cause := errors.Join(n.explainMissed(progress), n.joining.lookupErr); cause != nil {
		err = fmt.Errorf("%w: %w", err, cause)
	}
	return 0, err
}

// finishJoin hands the result to the waiting calls of Join.
func (n *Node) finishJoin(result *mesh.JoinResult) {
	attempt := n.joining
	n.joining = nil
	attempt.reached = result.Reached
	if result.Reached == 0 {
		if cause := errors.Join(n.explainMissed(result), attempt.lookupErr); cause != nil {
			attempt.err = fmt.Errorf("gossip: no seed was reached: %w", cause)
		}
	}
	close(attempt.done)
}

// explainMissed returns why addresses were not reached, or nil if there are none.
func (n *Node) explainMissed(result *mesh.JoinResult) error {
	switch {
	case len(result.Missed) == 0:
		return nil
	case result.Responded:
		// A handshake uses source addresses, and a pull both advertised ones.
		return fmt.Errorf("a seed has responded, but its member list did not arrive: check Advertise on the seed, and on this member (%s)", n.mesh.Self().Addr)
	case result.Rejecter != "":
		return fmt.Errorf("the seed %s has another cluster label, key or wire version: compare Cluster and Keys", result.Rejecter)
	}
	silent := result.Missed[0]
	if more := len(result.Missed) - 1; more > 0 {
		silent = fmt.Sprintf("%s and %d more", silent, more)
	}
	err := fmt.Errorf("no response from %s: check the seeds, and that the network passes UDP", silent)
	return errors.Join(err, n.recent(unsent))
}
