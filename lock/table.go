package lock

import (
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/renumber"
)

// Table is the state machine of the lock service. It holds the sessions and the
// locks that they hold or wait for. It implements rsm.StateMachine and
// replicated.Querier. Create one with [NewTable].
//
// # Time
//
// The table reads no clock; it counts ticks. A command advances the tick if its
// sender first observed the current tick at least [Tick] earlier, measured on
// the sender's monotonic clock. A command that names an earlier tick does not
// advance the time. Every tick therefore lasts at least Tick, regardless of
// which node is the leader and how long commands are in flight. A session
// expires TTL full ticks after the tick of its last renewal.
//
// A leader change neither expires a session early nor resets its TTL. Both
// clients and nodes advance the tick, so all their clocks must respect the
// drift bound.
//
// # Session IDs and tokens
//
// Session IDs and tokens come from one increasing sequence. Restoring a backup
// would rewind the sequence, so each new number also exceeds the wall-clock
// time (Stamp.Wall, in microseconds) of every command so far. [Table.Renumber]
// skips further ahead in case a sender's wall clock was wrong. Nothing else
// depends on wall clocks.
type Table struct {
	tick     uint64
	last     uint64 // new session IDs and tokens are greater
	sessions []*session
	locks    map[string]*queue // held locks only
	origin   string            // of the last Renumber, or ""

	handed  []Handover
	changed []string
}

// Handover records that a waiting request was granted a lock.
type Handover struct {
	Session, Request uint64
	Grant            Grant
}

// NewTable returns an empty table.
func NewTable() *Table { return &Table{tick: 1, locks: map[string]*queue{}} }

// Handed returns the waiting requests that the last command granted. The result
// is valid until the next command and is not part of the replicated state.
func (t *Table) Handed() []Handover { return t.handed }

// Changed returns the locks whose holders the last command may have changed. Like
// Handed, it is valid until the next command.
func (t *Table) Changed() []string { return t.changed }

// Apply implements rsm.StateMachine. It returns an encoded [Answer].
func (t *Table) Apply(_ uint64, command string) string {
	t.handed, t.changed = t.handed[:0], t.changed[:0]
	c, err := DecodeCommand(command)
	if err != nil {
		return t.answer(Malformed).Encode()
	}
	t.last = max(t.last, c.Wall)
	t.pass(c.Seen)
	return t.apply(c).Encode()
}

// Renumber implements replicated.Renumberer. After a restore from a backup, it
// makes new tokens higher than any that the original cluster issued. Current
// holders keep their tokens, except holders of shared locks. Those get a new
// token, because later readers would otherwise inherit the old one.
func (t *Table) Renumber(origin string, now time.Time) {
	if origin != "" && origin != t.origin {
		t.origin, t.last = origin, renumber.After(t.last, now)
		names := t.names()
		for _, name := range names {
			for i, h := range t.locks[name].holding {
				if h.limit == Unlimited {
					t.locks[name].holding[i].grant.Token = Token(t.last)
				}
			}
		}
	}
}

// Origin returns the argument of the last Renumber, or "".
func (t *Table) Origin() string { return t.origin }

// names returns those of the held locks, sorted.
func (t *Table) names() []string { return slices.Sorted(maps.Keys(t.locks)) }

// Time returns the current tick and the number of held locks.
func (t *Table) Time() (tick uint64, locks int) { return t.tick, len(t.locks) }

func (t *Table) apply(c Command) Answer {
	switch op := c.Op.(type) {
	case Open:
		return t.open(op)
	case Renew:
		return t.renew(op)
	case RenewAll:
		return t.renewAll(op)
	case Acquire:
		return t.acquire(op)
	case Release:
		return t.release(op)
	case Close:
		return t.close(op)
	}
	panic("lock: unhandled command type")
}

func (t *Table) answer(o Outcome) Answer { return Answer{Outcome: o, Tick: t.tick} }

// next returns a number that is larger than all before.
func (t *Table) next() uint64 {
	t.last++
	return t.last
}

// alive returns a session and renews it, or returns nil.
func (t *Table) alive(id uint64) *session {
	s := t.session(id)
	if s != nil {
		s.renewed = t.tick
	}
	return s
}

// maxSessions is the number of sessions at which open starts to evict sessions
// without requests. An evicted client opens a new one. Without the limit,
// short-lived clients that exit without Close could accumulate sessions
// indefinitely.
const maxSessions = 10_000

func (t *Table) open(op Open) Answer {
	if len(t.sessions) >= maxSessions {
		if at := slices.IndexFunc(t.sessions, func(s *session) bool { return len(s.requests) == 0 }); at >= 0 {
			t.sessions = slices.Delete(t.sessions, at, at+1)
		}
	}
	a := t.answer(Done)
	a.Session = t.next()
	t.sessions = append(t.sessions, &session{id: a.Session, ttl: op.TTL, renewed: t.tick})
	return a
}

func (t *Table) renew(op Renew) Answer {
	if t.alive(op.Session) == nil {
		return t.answer(Gone)
	}
	return t.answer(Done)
}

func (t *Table) renewAll(op RenewAll) Answer {
	for _, id := range op.Sessions {
		t.alive(id)
	}
	return t.answer(Done)
}

func (t *Table) acquire(op Acquire) Answer {
	s := t.alive(op.Session)
	if s == nil {
		return t.answer(Gone)
	}
	at, found := s.find(op.Request)
	switch {
	case found: // a retry
		return t.stands(s.requests[at].lock, s.id, op.Request)
	case s.last:
		return t.answer(Absent)
	}
	q := t.locks[op.Name]
	if q == nil {
		q = &queue{}
	}
	r := request{session: s.id, number: op.Request, limit: op.Limit, note: op.Note}
	a := t.answer(Waiting)
	switch {
	case len(q.waiting) == 0 && q.fits(&r):
		a.Outcome, a.Grant = Granted, q.hold(r, t.next)
		t.changed = append(t.changed, op.Name)
	case op.Try:
		return t.answer(Busy)
	default:
		q.waiting = append(q.waiting, r)
	}
	t.locks[op.Name] = q
	s.requests = slices.Insert(s.requests, at, place{op.Request, op.Name})
	return a
}

// stands returns the status of an existing request.
func (t *Table) stands(lock string, session, number uint64) Answer {
	for _, r := range t.locks[lock].holding {
		if r.session == session && r.number == number {
			a := t.answer(Granted)
			a.Grant = r.grant
			return a
		}
	}
	return t.answer(Waiting)
}

func (t *Table) release(op Release) Answer {
	s := t.alive(op.Session)
	if s == nil {
		return t.answer(Gone)
	}
	s.last = s.last || op.Last
	at, found := s.find(op.Request)
	if !found {
		return t.answer(Absent)
	}
	lock := s.requests[at].lock
	s.requests = slices.Delete(s.requests, at, at+1)
	t.locks[lock].remove(s.id, op.Request)
	t.handOn(lock)
	return t.answer(Done)
}

func (t *Table) close(op Close) Answer {
	at, found := t.find(op.Session)
	if !found {
		return t.answer(Gone)
	}
	s := t.sessions[at]
	t.sessions = slices.Delete(t.sessions, at, at+1)
	t.leave([]*session{s})
	return t.answer(Done)
}

// handOn grants a lock to its waiters in FIFO order, as long as the first one
// fits.
func (t *Table) handOn(lock string) {
	t.changed = append(t.changed, lock)
	q := t.locks[lock]
	if q == nil {
		return
	}
	for len(q.waiting) > 0 && q.fits(&q.waiting[0]) {
		r := q.waiting[0]
		q.waiting[0] = request{} // its strings are not needed here
		q.waiting = q.waiting[1:]
		g := q.hold(r, t.next)
		t.handed = append(t.handed, Handover{r.session, r.number, g})
	}
	if len(q.holding) == 0 {
		delete(t.locks, lock)
	}
}
