package lock

import (
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/wire"
)

// snapshotFormat begins a snapshot: sessions by number, then locks by name, each
// with its holders by permit and its queue, then the origin if there is one.
const snapshotFormat = "tenet locks, format 1\n"

// Snapshot implements rsm.StateMachine. It encodes the whole state at once.
func (t *Table) Snapshot() io.WriterTo {
	b := append([]byte(snapshotFormat), binary.AppendUvarint(nil, t.tick)...)
	b = binary.AppendUvarint(b, t.last)
	b = binary.AppendUvarint(b, uint64(len(t.sessions)))
	for _, s := range t.sessions {
		b = binary.AppendUvarint(b, s.id)
		b = binary.AppendUvarint(b, s.ttl)
		b = wire.AppendBool(binary.AppendUvarint(b, s.renewed), s.last)
	}
	b = binary.AppendUvarint(b, uint64(len(t.locks)))
	for _, name := range t.names() {
		q := t.locks[name]
		b = wire.AppendString(b, name)
		b = appendRequests(appendRequests(b, q.holding), q.waiting)
	}
	if t.origin != "" { // otherwise older versions can read the snapshot
		b = wire.AppendString(b, t.origin)
	}
	return strings.NewReader(string(b))
}

func appendRequests(b []byte, all []request) []byte {
	b = binary.AppendUvarint(b, uint64(len(all)))
	for i := range all {
		r := &all[i]
		b = wire.AppendUints(b, r.session, r.number, r.limit, uint64(r.grant.Token), r.grant.Permit)
		b = wire.AppendString(b, r.note)
	}
	return b
}

// The smallest sizes of encodings in a snapshot.
const (
	sessionSize = 4
	lockSize    = 3
	requestSize = 6
)

// Restore implements rsm.StateMachine. It rejects a malformed or inconsistent
// snapshot, and then leaves the table unchanged.
func (t *Table) Restore(in io.Reader) error {
	r, err := openSnapshot(in)
	if err != nil {
		return err
	}
	restored := NewTable()
	restored.tick, restored.last = r.Uvarint("tick"), r.Uvarint("last number")
	if restored.tick == 0 || restored.tick > math.MaxInt64 || restored.last > math.MaxInt64 {
		r.Fail("inconsistent header: tick %d, last number %d", restored.tick, restored.last)
	}
	restored.readSessions(r)
	restored.readLocks(r)
	if r.More() {
		if restored.origin = r.String("origin"); restored.origin == "" {
			r.Fail("the origin is empty")
		}
	}
	if err := r.End(); err != nil {
		return fmt.Errorf("lock: restore a snapshot: %w", err)
	}
	*t = *restored
	return nil
}

// openSnapshot returns a reader of what follows the format.
func openSnapshot(in io.Reader) (*wire.Reader, error) {
	b, err := io.ReadAll(in)
	if err != nil {
		return nil, fmt.Errorf("lock: read a snapshot: %w", err)
	}
	rest, found := strings.CutPrefix(string(b), snapshotFormat)
	if !found {
		return nil, fmt.Errorf("lock: a snapshot begins with %.40q, expected %q", b, snapshotFormat)
	}
	return wire.NewReader([]byte(rest)), nil
}

func (t *Table) readSessions(r *wire.Reader) {
	before := uint64(0)
	for range r.CountOf("number of sessions", sessionSize) {
		s := &session{id: r.Uvarint("session"), ttl: r.Uvarint("time to live"), renewed: r.Uvarint("tick of renewal"), last: r.Bool("last")}
		if s.id <= before || s.id > t.last || s.renewed > t.tick || s.over(t.tick) {
			r.Fail("session %d, renewed in tick %d, cannot follow session %d in tick %d", s.id, s.renewed, before, t.tick)
		}
		if r.Failed() {
			return
		}
		before = s.id
		t.sessions = append(t.sessions, s)
	}
}

func (t *Table) readLocks(r *wire.Reader) {
	before := ""
	for range r.CountOf("number of locks", lockSize) {
		name := r.String("name")
		// Unlike <=, strings.Compare can have a contract in the proof.
		if strings.Compare(name, before) <= 0 {
			r.Fail("lock %.40q cannot follow lock %.40q: names must be in ascending order", name, before)
		}
		before = name
		q := t.readQueue(r, name)
		if r.Failed() {
			return
		}
		t.locks[name] = q
	}
}

func (t *Table) readQueue(r *wire.Reader, lock string) *queue {
	q := &queue{}
	holders := r.CountOf("number of holders", requestSize)
	if holders == 0 {
		r.Fail("lock %.40q has no holder", lock)
	}
	for range holders {
		one := t.readRequest(r, lock)
		if !q.fits(&one) || !q.allowsPermit(&one) || !q.allowsToken(&one) {
			r.Fail("lock %.40q has a holder with token %d and permit %d that is invalid or conflicts with the %d holders before it",
				lock, uint64(one.grant.Token), one.grant.Permit, len(q.holding))
		}
		q.holding = append(q.holding, one)
	}
	waiters := r.CountOf("number of waiters", requestSize)
	for range waiters {
		one := t.readRequest(r, lock)
		if one.grant != (Grant{}) || len(q.waiting) == 0 && q.fits(&one) {
			r.Fail("lock %.40q has a waiter that has a grant or should have been granted the lock", lock)
		}
		q.waiting = append(q.waiting, one)
	}
	return q
}

// allowsPermit reports whether a restored holder's permit is within its limit,
// and above those of the holders before it.
func (q *queue) allowsPermit(r *request) bool {
	if r.grant.Permit >= r.limit {
		return false
	}
	n := len(q.holding)
	return n == 0 || q.holding[n-1].grant.Permit < r.grant.Permit
}

// allowsToken reports whether hold can have given a restored holder its token.
// Shared holders all have the same one, and any other holder has its own.
func (q *queue) allowsToken(r *request) bool {
	token := r.grant.Token
	if token == 0 {
		return false
	}
	if r.limit == Unlimited && len(q.holding) > 0 {
		return token == q.holding[0].grant.Token
	}
	return !slices.ContainsFunc(q.holding, func(h request) bool { return h.grant.Token == token })
}

// readRequest reads a request, and gives it to its session.
func (t *Table) readRequest(r *wire.Reader, lock string) request {
	one := request{session: r.Uvarint("session"), number: r.Uvarint("request"), limit: r.Uvarint("limit")}
	one.grant = Grant{Token(r.Uvarint("token")), r.Uvarint("permit")}
	one.note = r.String("note")
	s := t.session(one.session)
	if s == nil {
		r.Fail("session %d has a request for lock %.40q, but does not exist", one.session, lock)
		return one
	}
	at, found := s.find(one.number)
	if found || one.number == 0 || one.limit == 0 || uint64(one.grant.Token) > t.last {
		r.Fail("request %d of session %d with token %d is invalid", one.number, one.session, one.grant.Token)
		return one
	}
	s.requests = slices.Insert(s.requests, at, place{one.number, lock})
	return one
}
