package lock

import (
	"encoding/binary"
	"fmt"
	"io"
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
// snapshot.
func (t *Table) Restore(in io.Reader) error {
	b, err := io.ReadAll(in)
	if err != nil {
		return fmt.Errorf("lock: read a snapshot: %w", err)
	}
	rest, found := strings.CutPrefix(string(b), snapshotFormat)
	if !found {
		return fmt.Errorf("lock: a snapshot begins with %.40q, expected %q", b, snapshotFormat)
	}
	r := wire.NewReader([]byte(rest))
	restored := NewTable()
	restored.tick, restored.last = r.Uvarint("tick"), r.Uvarint("last number")
	if restored.tick == 0 || restored.last > 2*maxWall {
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
		name, q := r.String("name"), &queue{}
		if name <= before {
			r.Fail("lock %.40q cannot follow lock %.40q: names must be in ascending order", name, before)
		}
		before = name
		holders := r.CountOf("number of holders", requestSize)
		if holders == 0 {
			r.Fail("lock %.40q has no holder", name)
		}
		for range holders {
			one := t.readRequest(r, name)
			if n := len(q.holding); one.grant.Token == 0 || !q.fits(&one) || n > 0 && q.holding[n-1].grant.Permit >= one.grant.Permit {
				r.Fail("lock %.40q has a holder that is invalid or conflicts with the %d holders before it", name, n)
			}
			q.holding = append(q.holding, one)
		}
		for range r.CountOf("number of waiters", requestSize) {
			one := t.readRequest(r, name)
			if one.grant != (Grant{}) || len(q.waiting) == 0 && q.fits(&one) {
				r.Fail("lock %.40q has a waiter that has a grant or should have been granted the lock", name)
			}
			q.waiting = append(q.waiting, one)
		}
		if r.Failed() {
			return
		}
		t.locks[name] = q
	}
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
	}
	s.requests = slices.Insert(s.requests, at, place{one.number, lock})
	return one
}
