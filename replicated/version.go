package replicated

import (
	"context"
	"errors"
	"slices"

	"github.com/tenet-go/tenet/replicated/internal/appversion"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
)

// ErrVersion means that a version of the application cannot be activated, because a
// member is not known to run it. The error names the members. That of a command also
// matches ErrNotApplied.
var ErrVersion = appversion.ErrVersion

// DoVersion is like [Node.Do], for a command that needs at least this version of
// the application (see [rsm.Versioned]). It fails with [ErrVersion] unless all
// voters and learners have announced such a version. A member that is down counts
// with the last version that it has announced to this node. If that is too low,
// DoVersion waits up to two election timeouts for the member to restart.
//
// The first successful check activates the version, as [Node.Activate] does, even if
// the command then fails. From then on, DoVersion costs no more than Do, and a node
// with a lower version stops instead of applying further entries.
//
// A member that is down and has announced no version makes the call wait two
// election timeouts, and fail.
func (n *Node) DoVersion(ctx context.Context, version uint64, command string) (string, error) {
	if err := n.versions.Require(ctx, version); err != nil {
		return "", session.GaveUp(rsm.NotApplied, err)
	}
	return n.Do(ctx, command)
}

func (n *Node) newVersionChecker() *appversion.Checker {
	return appversion.NewChecker(n.rt, appversion.Config{
		Replicas: n.comparison,
		CatchUp:  n.catchUpOnMembers,
		Propose:  n.proposeOnce,
		Witness:  n.storesNoState,
		Stopped:  n.group.Stopped(),
	})
}

// catchUpOnMembers is catchUp that also works on a witness.
func (n *Node) catchUpOnMembers(ctx context.Context) error {
	err := n.catchUp(ctx)
	if !errors.Is(err, ErrWitness) {
		return err
	}
	// A witness cannot read, so it waits until it knows the same members as the leader.
	var retry backoff.Delay
	for {
		members, err := n.editor().Members(ctx)
		if err != nil {
			return err
		}
		if slices.EqualFunc(members, n.Members(), func(a, b Member) bool { return a.ID == b.ID }) {
			return nil
		}
		if err := retry.Wait(ctx, n.rt, n.Done()); err != nil {
			return err
		}
	}
}

// observeLog records the active version and the time of the applied entries.
func (n *Node) observeLog() {
	replica := n.applier.Replica
	n.versions.Observe(replica.Version())
	if replica.Time() != 0 && !n.used.Load() { // the load is cheaper than a store
		n.used.Store(true)
	}
	if n.clock != nil {
		n.clock.Observe(replica.Time())
	}
}

// requireFor serves a client's RequireVersion. The outcome is Malformed, with the
// reason as its result, if the check fails.
func (n *Node) requireFor(ctx context.Context, version uint64) rsm.Outcome {
	ctx, cancel := n.rt.WithTimeout(ctx, requestTimeouts*n.config.ElectionTimeout)
	defer cancel()
	err := n.versions.Require(ctx, version)
	if why, ok := errors.AsType[appversion.Error](err); ok {
		return rsm.Outcome{Kind: rsm.Malformed, Result: string(why)}
	}
	if err != nil {
		return rsm.Outcome{Kind: rsm.NotApplied} // the client retries
	}
	return rsm.Outcome{Kind: rsm.Applied}
}
