package lock

import (
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/renumber"
)

// Table is the replicated state: sessions, and the locks that they hold or wait
// for. It is an rsm.StateMachine and a replicated.Querier. The zero value is not
// ready: use NewTable.
//
// # Time
//
// The table's time is a number of ticks, and only commands move it. A command
// may say that its sender has seen the current tick for at least the duration
// Tick, by its own monotonic clock. Then the next tick begins. So at least Tick
// passes between the beginnings of two ticks, whoever measures it, whoever leads
// the log, and however long commands are on their way: if another has moved the
// time before, the command names an old tick, and moves nothing. A session that
// was renewed in a tick expires when TTL more have passed in full.
//
// So a change of the leader neither ends a session early nor begins its time to
// live anew. Clients and nodes send such commands, so the monotonic clocks of
// all of them must keep to the drift bound.
//
// # Numbers
//
// Sessions and tokens have numbers from one sequence, which only grows. After a
// restore of a backup, the sequence would begin again at an old number. So each
// number is also larger than the wall clock of every command so far, in
// microseconds, and Renumber skips ahead in case such a clock was wrong. A wall
// clock that is wrong does no harm otherwise.
type Table struct {
	tick     uint64
	last     uint64 // numbers that are given out are larger
	sessions []*session
	locks    map[string]*queue // those that somebody holds
	origin   string            // of the last Renumber, or ""

	handed []Handover
}

// Handover is a lock that was given to a request that had waited.
type Handover struct {
	Session, Request uint64
	Grant            Grant
}

// NewTable returns a table without sessions.
func NewTable() *Table { return &Table{tick: 1, locks: map[string]*queue{}} }

// Handed returns to whom the last command has handed locks on. It is valid until
// the next one, and not part of the state.
func (t *Table) Handed() []Handover { return t.handed }

// Apply implements rsm.StateMachine. Its result is an Answer.
func (t *Table) Apply(_ uint64, command string) string {
	t.handed = t.handed[:0]
	c, err := DecodeCommand(command)
	if err != nil {
		return t.answer(Malformed).Encode()
	}
	t.last = max(t.last, c.Wall)
	t.pass(c.Seen)
	return t.apply(c).Encode()
}

// Renumber implements replicated.Renumberer. Later tokens are above all that the
// lost cluster has issued. Locks that are held keep their tokens, except those
// without a limit, whose token later holders share.
func (t *Table) Renumber(origin string, now time.Time) {
	if origin != "" && origin != t.origin {
		t.origin, t.last = origin, renumber.After(t.last, now)
		for _, name := range slices.Sorted(maps.Keys(t.locks)) {
			for i, h := range t.locks[name].holding {
				if h.limit == Unlimited {
					t.locks[name].holding[i].grant.Token = Token(t.last)
				}
			}
		}
	}
}

// Time returns the current tick, and how many locks are held.
func (t *Table) Time() (tick uint64, locks int) { return t.tick, len(t.locks) }

func (t *Table) apply(c Command) Answer {
	switch op := c.Op.(type) {
	case Open:
		return t.open(op)
	case Renew:
		return t.renew(op)
	case Acquire:
		return t.acquire(op)
	case Release:
		return t.release(op)
	case Close:
		return t.close(op)
	}
	panic("lock: a command that nobody applies")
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

// maxSessions is how many sessions there are before one ends that has no
// requests. Its client opens another one, if it is still there. Without that,
// clients that end without Close, and before they have seen a whole tick, could
// leave sessions without end.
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

func (t *Table) acquire(op Acquire) Answer {
	s := t.alive(op.Session)
	if s == nil {
		return t.answer(Gone)
	}
	at, found := s.find(op.Request)
	switch {
	case found: // asked again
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
	case op.Try:
		return t.answer(Busy)
	default:
		q.waiting = append(q.waiting, r)
	}
	t.locks[op.Name] = q
	s.requests = slices.Insert(s.requests, at, place{op.Request, op.Name})
	return a
}

// stands says how a request that is there stands.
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

// handOn gives a lock to those that wait, first come first served, as long as
// the first of them fits.
func (t *Table) handOn(lock string) {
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
