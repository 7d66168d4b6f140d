//go:build proof

package lock

// This is the proof that a holder's Lease ends, on the holder's own clock, before
// the table can take its lock away.
//
// The theorem runs the methods of Lease for any number of clients, in any order.
// It sees the table as a view, which may change in each way that tableApplies
// allows. Commands and responses may be lost, repeated or delayed for any time.
//
// The verifier does not cover the floating-point arithmetic of Span, or how package
// client calls a Lease. The nodes advance the tick too, and must wait as a Lease does.

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/proof"
)

// holderView is a table, as far as it concerns the watched holder.
type holderView struct {
	tick uint64
	// isTaken says that no later Open can return the holder's session ID.
	isTaken bool
	// ttl and renewed are those of the session, if it lives.
	lives        bool
	ttl, renewed uint64
	holds        bool
}

// viewOf leaves out the session.
func (w *watcher) viewOf(t *Table) holderView {
	return holderView{tick: t.tick, isTaken: w.holder.session <= t.last, holds: slices.Contains(w.holders(t), w.holder)}
}

// with adds the watched session, unless that is nil.
func (v holderView) with(s *session) holderView {
	if s != nil {
		v.lives = true
		v.ttl = s.ttl
		v.renewed = s.renewed
	}
	return v
}

// change is what a command does to a view.
type change struct {
	seen uint64
	// givesUp says that the command is the holder's Release, or closes its session. The
	// table does not know who has sent it.
	givesUp bool
	after   holderView
}

// allows reports whether a table may make a change. tableApplies shows that it
// makes no other.
func (v holderView) allows(c change) bool {
	after := c.after
	advances := after.tick != v.tick
	if advances && (c.seen != v.tick || after.tick != v.tick+1) {
		return false
	}
	expires := advances && v.lives && v.tick-v.renewed >= v.ttl
	if v.holds && !after.holds && !expires && !c.givesUp {
		return false
	}
	switch {
	case !after.lives:
		return after.isTaken || !v.isTaken
	case !v.lives:
		return after.isTaken && !v.isTaken && after.renewed == after.tick
	}
	return after.isTaken && !expires && after.ttl == v.ttl && (after.renewed == v.renewed || after.renewed == after.tick)
}

// changesAsAllowed is the claim of tableApplies. The session either has ended, or is
// one of the table's. A search for it would slow the solver down.
func (w *watcher) changesAsAllowed(t *Table, was holderView, c Command) {
	givesUp, now := w.isGivenUpBy(c.Op), w.viewOf(t)
	proof.Assert("the table changes only as the proof of a Lease expects", was.allows(change{c.Seen, givesUp, now}))
	proof.Each(0, len(t.sessions), func(i int) {
		if s := t.sessions[i]; s.id == w.holder.session {
			proof.Assert("a session changes only as the proof of a Lease expects", was.allows(change{c.Seen, givesUp, now.with(s)}))
		}
	})
}

// terms are the settings of the holder's session.
type terms struct {
	ttl uint64
	// shortestTick is the bound on drift: while any clock advances by a Tick, the
	// holder's advances by at least this. It is Tick*(1-drift), rounded up, because
	// clocks count whole nanoseconds.
	shortestTick time.Duration
	// shortest(n) is n*shortestTick. The solver is unreliable with products.
	shortest proof.Map[uint64, time.Duration]
	// span is the result of Span.
	span time.Duration
}

// areValid needs Span(ttl, drift) <= ttl*shortestTick, for a drift from 0 to 1. The
// verifier has no floating-point numbers, so here is a proof by hand. Let B be that bound.
//
//  1. B <= ttl*Tick < 2^52, so ttl*Tick and B+1/2 are exact as a float64.
//  2. Rounding raises 1-drift by a factor of at most 1+2^-53. So the exact product of
//     ttl*Tick and the rounded value is at most B+B*2^-53, which is below B+1/2.
//  3. Rounding is monotonic, so the rounded product is at most B+1/2.
//  4. The conversion to a Duration drops the fraction, which leaves at most B.
func (t terms) areValid() bool {
	if t.ttl > MaxTTL || t.shortestTick < 0 || t.shortestTick > Tick {
		return false
	}
	isProduct := t.shortest(0) == 0 && proof.Forall(0, t.ttl, func(n uint64) bool {
		return t.shortest(n) < endOfTime && t.shortest(n+1) == t.shortest(n)+t.shortestTick
	})
	return isProduct && 0 <= t.span && t.span <= t.shortest(t.ttl) && t.span <= MaxTTL*Tick
}

// endOfTime is far enough from an overflow. It is 146 years.
const endOfTime = 1 << 62

// event is something that the table or a client does.
type event struct {
	kind eventKind
	// now is the reading of the holder's clock, and local that of the client's.
	now, local time.Duration
	client     int

	change change        // of applies
	tick   uint64        // of sees
	sent   time.Duration // of renews
}

type eventKind int

const (
	waits   eventKind = iota
	applies           // the table applies a command
	sends             // a client stamps a command with Lease.Seen
	sees              // a client passes the tick of a response to Lease.See
	renews            // a client passes the send time of a command to Lease.Renewed
)

// leaseholder is a client. The first one has the watched holder.
type leaseholder struct {
	lease Lease
	// latest is the highest tick that the client has received. since and localSince
	// are the readings of the two clocks when it first did.
	latest            uint64
	since, localSince time.Duration
}

// timeline is the ghost state. Its times are readings of the holder's clock.
type timeline struct {
	terms
	table holderView
	now   time.Duration
	// began is when the current tick began.
	began time.Duration
	// seen is the highest Stamp.Seen of the commands that were sent.
	seen uint64
	// confirmed is the time of the latest command that left the session renewed in
	// the current tick. Its Open does that, and each Renew, Acquire or Release that is
	// neither Gone nor Malformed. At first it is never.
	confirmed time.Duration
	// isLost says that the table has taken the lock from the holder, unasked.
	isLost bool
}

const never = -1

// maxClients is the verifier's limit for the length of a slice.
const maxClients = 1 << 48

// leaseEndsFirst returns how many of the events are possible.
//
//proof:theorem
func leaseEndsFirst(settings terms, count int, events []event) int {
	if !settings.areValid() || count < 1 || count > maxClients {
		return 0
	}
	line := &timeline{terms: settings, table: holderView{tick: 1}, confirmed: never}
	clients := make([]leaseholder, count)
	clients[0].lease.Span = settings.span
	for i, e := range events {
		if !line.isPossible(e, clients) {
			return i
		}
		line.take(e, &clients[e.client])
		proof.Assert("a holder's lease has ended before the table takes its lock away", !line.isLost || clients[0].lease.Until <= line.now)
	}
	return len(events)
}

// isPossible has all that the theorem assumes of an event.
func (line *timeline) isPossible(e event, clients []leaseholder) bool {
	if e.client < 0 || e.client >= len(clients) {
		return false
	}
	c := clients[e.client]
	isMonotonic := line.now <= e.now && e.now < endOfTime && c.localSince <= e.local && e.local < endOfTime
	if !isMonotonic {
		return false
	}
	switch e.kind {
	case applies:
		after := e.change.after
		isOpenedRightly := line.table.lives || !after.lives || after.ttl == line.ttl
		return e.change.seen <= line.seen && line.table.tick < 1<<63 && line.table.allows(e.change) && isOpenedRightly
	case sends: // the bound on drift
		return c.latest == 0 || e.local-c.localSince < Tick || e.now-c.since >= line.shortestTick
	case sees: // a response has the tick in which its command was applied
		return e.tick <= line.table.tick
	case renews: // a command is sent before it is applied
		return 0 <= e.sent && e.sent < endOfTime && (e.client != 0 || e.sent <= line.confirmed)
	default:
		return true
	}
}

func (line *timeline) take(e event, c *leaseholder) {
	line.now = e.now
	switch e.kind {
	case applies:
		line.apply(e.change)
	case sends:
		seen := c.lease.Seen(e.local)
		line.seen = max(line.seen, seen)
	case sees:
		c.lease.See(e.tick, e.local)
		if e.tick > c.latest {
			c.latest = e.tick
			c.since = e.now
			c.localSince = e.local
		}
	case renews:
		c.lease.Renewed(e.sent)
	default:
	}
}

func (line *timeline) apply(c change) {
	if c.after.tick != line.table.tick {
		line.began = line.now
	}
	if c.after.lives && c.after.renewed == c.after.tick {
		line.confirmed = line.now
	}
	if line.table.holds && !c.after.holds && !c.givesUp {
		line.isLost = true
	}
	line.table = c.after
}

//proof:loop leaseEndsFirst 1
func keepsTime(line *timeline, clients []leaseholder) {
	table := line.table
	proof.Assert("the times are from the past",
		0 <= line.began && line.began <= line.now && never <= line.confirmed && line.confirmed <= line.now && line.now < endOfTime)
	proof.Assert("no command names a tick before that has lasted long enough",
		table.tick > 0 && (line.seen < table.tick || line.seen == table.tick && line.now-line.began >= line.shortestTick))
	proof.Each(0, len(clients), func(i int) {
		c := clients[i]
		proof.Assert("a lease knows since when it has had its tick", c.lease.Tick == c.latest && c.lease.Since == c.localSince)
		proof.Assert("a client has its tick from the table",
			0 <= c.localSince && 0 <= c.since && c.since <= line.now && (c.latest < table.tick || c.latest == table.tick && line.began <= c.since))
		proof.Assert("a lease keeps its span", i == 0 && c.lease.Span == line.span || i > 0 && c.lease.Span == 0)
	})
	until := clients[0].lease.Until
	proof.Assert("a lease lasts for its span from a confirmed command", until == 0 || until <= line.confirmed+line.span)
	proof.Assert("a lock is lost only after the span", !line.isLost || table.isTaken && !table.lives && line.confirmed+line.span <= line.now)
	if !table.lives {
		return
	}
	proof.Assert("the session has not expired", table.isTaken && table.ttl == line.ttl && table.renewed <= table.tick && table.tick-table.renewed <= table.ttl)
	if table.renewed < table.tick {
		// The tick of the renewal does not count: it may have ended right after.
		fullTicks := table.tick - table.renewed - 1
		proof.Assert("each full tick since the renewal has lasted long enough", line.began-line.confirmed >= line.shortest(fullTicks))
	}
}
