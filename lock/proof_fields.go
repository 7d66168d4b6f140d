//go:build proof

package lock

// This file has what the proof of Restore takes for granted. It sees a snapshot as
// the sequence of values that a wire.Reader returns.

import (
	"io"
	"strings"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/wire"
)

// fields is an arbitrary snapshot.
type fields struct {
	// numbers and texts have the value of each field. A Boolean is 0 or 1.
	numbers proof.Map[int, uint64]
	texts   proof.Map[int, string]
	// rank numbers the snapshot's names in ascending order.
	rank proof.Map[string, int]

	// read counts the fields that were read, and queueAt is the one at which the queue
	// of the watched lock begins.
	read, queueAt int
	// failed says that the Reader has an error. A contract may not ask the Reader.
	failed bool
}

const (
	// sessionsAt is the field after the tick, the last number and the number of sessions.
	sessionsAt    = 3
	sessionFields = 4
	requestFields = 6
	// maxFields is the verifier's limit for the length of a slice, such as a snapshot.
	maxFields = 1 << 48
)

// request returns the one that begins at some field.
func (in *fields) request(at int) request {
	grant := Grant{Token: Token(in.numbers(at + 3)), Permit: in.numbers(at + 4)}
	return request{session: in.numbers(at), number: in.numbers(at + 1), limit: in.numbers(at + 2), grant: grant, note: in.texts(at + 5)}
}

func (in *fields) keepsError(hadFailed bool) {
	proof.Assert("a Reader keeps its error", in.failed || !hadFailed)
}

// begin starts the contract of a method of the Reader.
func (in *fields) begin(r *wire.Reader) (hadFailed bool) {
	//lint:ignore SA4006 Modifies panics in a run, but returns in the verifier
	hadFailed = in.failed
	proof.Modifies(r, &in.failed)
	return hadFailed
}

// next ends such a contract, and returns the position of the field.
func (in *fields) next(hadFailed bool) (at int) {
	in.keepsError(hadFailed)
	in.read++
	return in.read - 1
}

//proof:trusted (*wire.Reader).Uvarint it changes only the reader, which keeps any error
func readsNumber(r *wire.Reader, what string, w *watcher) { //nolint:unparam // only the verifier gets as far as the call
	hadFailed := w.saved.begin(r)
	n := r.Uvarint(what)
	at := w.saved.next(hadFailed)
	proof.Assert("the number is the next field", n == w.saved.numbers(at))
}

//proof:trusted (*wire.Reader).CountOf it changes only the reader, which keeps any error, and returns 0 to 2^48
func readsCount(r *wire.Reader, what string, size int, w *watcher) { //nolint:unparam // only the verifier gets as far as the call
	hadFailed := w.saved.begin(r)
	n := r.CountOf(what, size)
	at := w.saved.next(hadFailed)
	proof.Assert("the count is the next field", 0 <= n && n <= maxFields && uint64(n) == w.saved.numbers(at))
}

//proof:trusted (*wire.Reader).Bool it changes only the reader, which keeps any error
func readsBool(r *wire.Reader, what string, w *watcher) { //nolint:unparam // only the verifier gets as far as the call
	hadFailed := w.saved.begin(r)
	b := r.Bool(what)
	at := w.saved.next(hadFailed)
	proof.Assert("the Boolean is the next field", b == (w.saved.numbers(at) == 1))
}

//proof:trusted (*wire.Reader).String it changes only the reader, which keeps any error
func readsString(r *wire.Reader, what string, w *watcher) { //nolint:unparam // only the verifier gets as far as the call
	hadFailed := w.saved.begin(r)
	s := r.String(what)
	at := w.saved.next(hadFailed)
	proof.Assert("the string is the next field", s == w.saved.texts(at))
}

//proof:around (*wire.Reader).Fail
func failsReading(r *wire.Reader, format string, args []any, w *watcher) {
	r.Fail(format, args...)
	w.saved.failed = true
}

//proof:trusted (*wire.Reader).Failed it has no effects, and reports whether a read has failed or `Fail` was called
func hasFailed(r *wire.Reader, w *watcher) {
	failed := r.Failed()
	proof.Assert("Failed reports the Reader's error", failed == w.saved.failed)
}

//proof:trusted (*wire.Reader).More it has no effects
func hasMore(r *wire.Reader) { r.More() }

//proof:trusted (*wire.Reader).End it changes only the reader, and returns an error if that has one
func endsReading(r *wire.Reader, w *watcher) {
	hadFailed := w.saved.begin(r)
	err := r.End()
	proof.Assert("End returns the Reader's error", err != nil || !hadFailed)
}

//proof:trusted openSnapshot it only reads its input, and returns a new reader or an error
func opensSnapshot(snapshot io.Reader) {
	r, err := openSnapshot(snapshot)
	proof.Assert("there is a reader or an error", r != nil || err != nil)
}

// readLocks compares each name just before it reads the queue. The contract of
// readQueue cannot note that position, because it may not write ghost state.
//
//proof:trusted strings.Compare it has no effects, and orders strings
func comparesNames(name, before string, w *watcher) {
	order := strings.Compare(name, before)
	proof.Assert("the later name has the higher rank", (order > 0) == (w.saved.rank(name) > w.saved.rank(before)))
	if name == w.name {
		w.saved.queueAt = w.saved.read
	}
}
