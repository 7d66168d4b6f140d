package replicated

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// ErrVersion means that a member is not known to run the version of the
// application that a command requires. The error names the members, and also
// matches ErrNotApplied.
var ErrVersion = errors.New("not all members run the required version")

// versionError matches ErrVersion.
type versionError string

func (e versionError) Error() string { return string(e) }
func (versionError) Unwrap() error   { return ErrVersion }

// DoVersion is like [Node.Do], for a command that needs at least this version of
// the application (see [rsm.Versioned]). It fails with [ErrVersion] unless all
// voters and learners have announced such a version. A member that is down counts
// with the last version that it has announced to this node. If that is too low,
// DoVersion waits up to two election timeouts for the member to restart. An
// initial member that has never started is exempt after that wait, if all other
// voters confirm that they have never met it.
//
// The first successful check is recorded in the log, even if the command then
// fails. From then on, DoVersion costs no more than Do, and a node with a lower
// version stops instead of applying further entries.
func (n *Node) DoVersion(ctx context.Context, version uint64, command string) (string, error) {
	if err := n.require(ctx, version); err != nil {
		return "", session.GaveUp(rsm.NotApplied, err)
	}
	return n.Do(ctx, command)
}

// require returns nil once a committed entry requires at least this version.
func (n *Node) require(ctx context.Context, version uint64) error {
	required := &n.comparing.required
	for retry := (backoff.Delay{}); required.Load() < version; {
		// This node may be behind, and know neither the requirement nor the members.
		err := n.Read(ctx, func() {})
		if errors.Is(err, ErrWitness) {
			err = n.learnMembers(ctx)
		}
		if err != nil {
			return err
		}
		if required.Load() >= version {
			break
		}
		if err := n.checkVersions(ctx, version); err != nil {
			return err
		}
		o, err := n.propose(ctx, requirement(version), time.Time{})
		if o.Kind == rsm.Applied {
			raise(required, version)
		} else if err != nil {
			return err
		} else if err := retry.Wait(ctx, n.rt, n.Done()); err != nil {
			return err
		}
	}
	return nil
}

// learnMembers waits until this node knows the leader's members. It is for a
// witness, which cannot read.
func (n *Node) learnMembers(ctx context.Context) error {
	for retry := (backoff.Delay{}); ; {
		members, err := editor(n.attempt).members(ctx)
		if err != nil || slices.EqualFunc(members, n.Members(), func(a, b Member) bool { return a.ID == b.ID }) {
			return err
		}
		if err := retry.Wait(ctx, n.rt, n.Done()); err != nil {
			return err
		}
	}
}

func requirement(version uint64) string {
	return string(rsm.RequireVersion{Version: version}.AppendTo(nil))
}

// observeVersion records the version that the applied entries require.
func (n *Node) observeVersion() { raise(&n.comparing.required, n.applier.Replica.Version()) }

// raise sets a to value, unless it is greater.
func raise(a *atomic.Uint64, value uint64) {
	for old := a.Load(); old < value && !a.CompareAndSwap(old, value); {
		old = a.Load()
	}
}

// checkVersions returns an error unless all members run at least this version.
func (n *Node) checkVersions(ctx context.Context, version uint64) error {
	_, err := n.pollPeers(ctx, version)
	absent := n.absentFounders(ctx)
	var behind []string
	n.withComparer(func(c *comparing) {
		if _, member := replog.Find(c.members.Members, c.id); !member { // it may know none of them
			behind = append(behind, fmt.Sprintf("node %d cannot check that, because it is not a member", c.id))
		}
		if !n.view.Load().witness && c.self.version < version {
			behind = append(behind, fmt.Sprintf("node %d runs version %d", c.id, c.self.version))
		}
		for _, p := range c.peers {
			if p.epoch == 0 && slices.Contains(absent, p.id) {
				continue
			}
			if p.epoch == 0 {
				behind = append(behind, fmt.Sprintf("node %d has announced no version (it is down, or runs an older Tenet)", p.id))
			} else if p.version < version {
				behind = append(behind, fmt.Sprintf("node %d runs version %d", p.id, p.version))
			}
		}
	})
	if len(behind) == 0 {
		return err
	}
	why := versionError(fmt.Sprintf("the command needs version %d of the application on all members, but %s", version, strings.Join(behind, ", and ")))
	if err != nil {
		return fmt.Errorf("%w: %w", why, err)
	}
	return why
}

// pollPeers asks all peers for their announcements, and waits for them for up to
// two election timeouts. It does not wait for a disconnected peer that has
// announced at least this version. A peer has responded if its echo exceeds mark.
func (n *Node) pollPeers(ctx context.Context, version uint64) (mark uint64, err error) {
	end := n.rt.Now().Add((patience - 1) * n.config.ElectionTimeout)
	n.withComparer(func(c *comparing) { mark = c.serial })
	err = n.awaitNotes(ctx, func(c *comparing, alive func(*peer) bool) bool {
		for _, p := range c.peers {
			if p.echo <= mark && (p.epoch == 0 || p.version < version || alive(p)) {
				return !n.rt.Now().Before(end)
			}
		}
		return true
	})
	return mark, err
}

// awaitNotes polls the peers twice in each election timeout, until done returns
// true. done is called with the comparer's lock held. A peer is alive if it is
// connected, and has not been silent for three election timeouts.
func (n *Node) awaitNotes(ctx context.Context, done func(c *comparing, alive func(*peer) bool) bool) error {
	ticker := n.rt.NewTicker(n.config.ElectionTimeout / 2)
	defer ticker.Stop()
	var marks [2 * patience]uint64 // the serials before the latest polls
	for due, finished := true, false; ; {
		var changed <-chan struct{}
		links := n.host.Peers()
		n.withComparer(func(c *comparing) {
			if due {
				copy(marks[:], marks[1:])
				marks[len(marks)-1] = c.serial
				c.poll()
			}
			finished = done(c, func(p *peer) bool {
				link, kept := links[p.id]
				return (link.Connected || !kept && c.near.sparse) && p.echo >= marks[0]
			})
			changed = c.changed.Next(n.rt)
		})
		if finished {
			return nil
		}
		due = false
		select {
		case <-sched.Case(n.rt, changed):
		case <-sched.Case(n.rt, ticker.C):
			due = true
		case <-sched.Case(n.rt, ctx.Done()):
			return ctx.Err()
		case <-sched.Wait(n.rt, n.Done()):
			return n.Err()
		}
	}
}

// Ignores implements host.Filter. Once the log requires a version, the leader
// ignores a learner that has announced none, and so sends it no entries. The
// learner may run 20c9781, which would skip the requirement. The same holds
// in a group with more members than that release can decode.
func (n application) Ignores(from machine.NodeID) (ignores bool) {
	n.noteContact(from)
	n.reportWithheld(from)
	v := n.view.Load()
	if n.comparing.required.Load() == 0 && len(v.Members) <= replog.MostMembers {
		return false
	}
	if m, known := replog.Find(v.Members, from); known && m.Kind == Learner && v.leader == n.config.ID {
		n.withComparer(func(c *comparing) {
			p := c.peer(from)
			ignores = p != nil && p.epoch == 0
		})
	}
	return ignores
}

// requireFor serves a client's RequireVersion. The outcome is Malformed, with the
// reason as its result, if the check fails.
func (n *Node) requireFor(ctx context.Context, version uint64) rsm.Outcome {
	ctx, cancel := n.rt.WithTimeout(ctx, 10*n.config.ElectionTimeout)
	defer cancel()
	err := n.require(ctx, version)
	if why, ok := errors.AsType[versionError](err); ok {
		return rsm.Outcome{Kind: rsm.Malformed, Result: string(why)}
	} else if err != nil {
		return rsm.Outcome{Kind: rsm.NotApplied}
	}
	return rsm.Outcome{Kind: rsm.Applied}
}

// DoVersion is like [Node.DoVersion]. The node that the client is connected to
// checks the versions.
func (c *Client) DoVersion(ctx context.Context, version uint64, command string) (string, error) {
	if err := c.require(ctx, version); err != nil {
		return "", session.GaveUp(rsm.NotApplied, err)
	}
	return c.Do(ctx, command)
}

func (c *Client) require(ctx context.Context, version uint64) error {
	for retry := (backoff.Delay{}); ; {
		l, err := c.connected(ctx)
		if err != nil || l.required.Load() >= version {
			return err
		}
		// A node of 20c9781 cannot decode the entry, and so does not propose it.
		switch o, err := c.proposeAt(ctx, l, requirement(version), time.Time{}); {
		case err != nil:
			return err
		case o.Kind == rsm.Applied:
			raise(&l.required, version)
			return nil
		case o.Kind == rsm.Malformed && o.Result == "":
			return versionError(fmt.Sprintf("the command needs version %d of the application on all members, but the node at %s runs an older Tenet", version, l.address))
		case o.Kind == rsm.Malformed:
			return versionError(o.Result)
		}
		if err := retry.Wait(ctx, c.rt, c.ctx.Done()); err != nil {
			return err
		}
	}
}
