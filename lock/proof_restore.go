//go:build proof

package lock

// This is the proof of the two functions with which Restore reads sessions and
// requests. It holds for any bytes: they reject the snapshot, or yield what it says,
// with the part of the table's invariant that is about sessions.
//
// The verifier cannot order strings, or convert them to bytes. So it does not execute
// Snapshot, Restore itself, or readLocks, which builds the queues.

import (
	"slices"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/wire"
)

// fields has the values that a Reader returns, in their order. A Boolean is 0 or 1,
// and a string takes a place without a value.
type fields struct {
	values proof.Map[int, uint64]
	read   int
}

const (
	sessionFields = 4
	// maxFields is the verifier's limit for the length of a slice, such as a snapshot.
	maxFields = 1 << 48
)

// restoresSessions gets the header of the snapshot as tick and last.
//
//proof:theorem
func restoresSessions(r *wire.Reader, tick, last uint64, values proof.Map[int, uint64]) *Table {
	if r == nil {
		return nil
	}
	in := &fields{values: values}
	t := &Table{tick: tick, last: last}

	t.readSessions(r)

	proof.Assert("reading the sessions keeps the header", t.tick == tick && t.last == last)
	hasSoundSessions(t)
	in.listsSessions(t)
	proof.Assert("all sessions are restored, or the snapshot is rejected", r.Failed() || uint64(len(t.sessions)) == values(0))
	return t
}

// listsSessions says that the sessions are those after the first field, their number.
func (in *fields) listsSessions(t *Table) {
	proof.Each(0, len(t.sessions), func(i int) {
		s, at := t.sessions[i], 1+sessionFields*i
		proof.Assert("a restored session is the saved one",
			s.id == in.values(at) && s.ttl == in.values(at+1) && s.renewed == in.values(at+2) && s.last == (in.values(at+3) == 1))
		proof.Assert("a restored session has not expired, and has no requests yet", t.tick-s.renewed <= s.ttl && cap(s.requests) == 0)
	})
}

//proof:loop (*Table).readSessions 1
func readsSessions(t *Table, before uint64, done int, in *fields) {
	proof.Assert("no session is skipped", len(t.sessions) == done && in.read == 1+sessionFields*done)
	hasSoundSessions(t)
	in.listsSessions(t)
	proof.Each(0, done, func(i int) { proof.Assert("the last session has the highest ID", t.sessions[i].id <= before) })
}

// restoresRequest follows the session of the watched holder.
//
//proof:theorem
func restoresRequest(t *Table, r *wire.Reader, lock string, values proof.Map[int, uint64], w *watcher) {
	if t == nil || r == nil || w == nil || !hasSortedSessions(t) {
		return
	}
	mine := w.sessionIn(t)
	if mine != nil && !hasSortedRequests(mine) {
		return
	}
	in := &fields{values: values}
	isRestoring := true // the verifier binds it to the parameters of findsRequest and listsRequest
	_ = isRestoring

	one := t.readRequest(r, lock)

	proof.Assert("a restored request is the saved one", one == in.request(one.note))
	if r.Failed() {
		return
	}
	proof.Assert("a restored request has a limit, and no token above the last number", one.limit > 0 && uint64(one.grant.Token) <= t.last)
	if one.session == w.holder.session {
		proof.Assert("a restored request has a session", mine != nil)
		areSorted(mine.requests)
		proof.Assert("the session lists its restored request", slices.Contains(mine.requests, place{one.number, lock}))
	}
}

// request returns the one that the first fields describe.
func (in *fields) request(note string) request {
	grant := Grant{Token: Token(in.values(3)), Permit: in.values(4)}
	return request{session: in.values(0), number: in.values(1), limit: in.values(2), note: note, grant: grant}
}

func hasSortedSessions(t *Table) bool {
	return !slices.Contains(t.sessions, nil) && proof.Forall(0, len(t.sessions), func(i int) bool {
		return proof.Forall(0, i, func(before int) bool { return t.sessions[before].id < t.sessions[i].id })
	})
}

func hasSortedRequests(s *session) bool {
	return proof.Forall(0, len(s.requests), func(i int) bool {
		return proof.Forall(0, i, func(before int) bool { return s.requests[before].number < s.requests[i].number })
	})
}

// begin starts the contract of a method of the Reader.
func (in *fields) begin(r *wire.Reader) (hadFailed bool) {
	//lint:ignore SA4006 Modifies panics in a run, but returns in the verifier
	hadFailed = r.Failed()
	proof.Modifies(r)
	return hadFailed
}

// next ends such a contract, and returns the value of the field.
func (in *fields) next(r *wire.Reader, hadFailed bool) uint64 {
	proof.Assert("a Reader keeps its error", r.Failed() || !hadFailed)
	in.read++
	return in.values(in.read - 1)
}

//proof:trusted (*wire.Reader).Uvarint it changes only the reader, which keeps any error
func readsNumber(r *wire.Reader, what string, in *fields) { //nolint:unparam // only the verifier gets as far as the call
	hadFailed := in.begin(r)
	n := r.Uvarint(what)
	want := in.next(r, hadFailed)
	proof.Assert("the number is the next field", n == want)
}

//proof:trusted (*wire.Reader).CountOf it changes only the reader, which keeps any error, and returns 0 to 2^48
func readsCount(r *wire.Reader, what string, size int, in *fields) { //nolint:unparam // only the verifier gets as far as the call
	hadFailed := in.begin(r)
	n := r.CountOf(what, size)
	want := in.next(r, hadFailed)
	proof.Assert("the count is the next field", 0 <= n && n <= maxFields && uint64(n) == want)
}

//proof:trusted (*wire.Reader).Bool it changes only the reader, which keeps any error
func readsBool(r *wire.Reader, what string, in *fields) { //nolint:unparam // only the verifier gets as far as the call
	hadFailed := in.begin(r)
	b := r.Bool(what)
	want := in.next(r, hadFailed)
	proof.Assert("the Boolean is the next field", b == (want == 1))
}

//proof:trusted (*wire.Reader).String it changes only the reader, which keeps any error
func readsString(r *wire.Reader, what string, in *fields) { //nolint:unparam // only the verifier gets as far as the call
	hadFailed := in.begin(r)
	_ = r.String(what)
	in.next(r, hadFailed)
}
