package shard

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/twopc"
)

// Stage is the current step of a [Driver].
type Stage byte

// The stages. In Running, Failed and Ended the driver has no requests.
const (
	// Running means that the driver is waiting for a call of Read or Commit.
	Running Stage = iota
	// Claiming and Waiting place claims and wait for conflicting transactions.
	Claiming
	Waiting
	// Reading executes reads, and Checking revalidates all but the last one.
	Reading
	Checking
	// Spreading advances all shards to the latest era seen.
	Spreading
	// Preparing collects the votes, Committing sends them to the home shard, and
	// Aborting notifies the branches of an abort.
	Preparing
	Committing
	Aborting
	// Failed means that the attempt had no effect: call Retry.
	Failed
	// Tidying means that the result is known and the shards are being notified.
	Tidying
	// Ended means that the transaction is finished.
	Ended
)

var stages = [...]string{
	"running", "claiming", "waiting", "reading", "checking", "spreading", "preparing", "committing", "aborting", "failed", "tidying", "ended",
}

func (s Stage) String() string { return stages[s] }

// ErrForeign means that a shard does not own the keys that the configured
// splits assign to it.
var ErrForeign = errors.New("the shards were opened with other splits")

// Driver runs the client side of one transaction, without I/O. The caller
// executes Requests concurrently and passes the responses to Hear, until no
// requests remain. Each command must be applied at most once. An Advance that is
// Moved must not be passed to Hear: advance the shards that now have its keys.
//
// The first attempt is optimistic. In later attempts, a transaction claims the
// keys that it touches and a view reads a snapshot.
//
// The fields are read-only. Unless InPlace is set, a driver never modifies a
// slice in place, so a shallow copy is independent.
type Driver struct {
	Splits Splits
	// Numbers has the number of each shard of Splits. If it is nil, the shards
	// are numbered from 0. The caller may set it before the first call.
	Numbers []int
	// InPlace lets the driver modify Visits in place, which saves allocations. A
	// caller that copies neither the driver nor Visits may set it.
	InPlace bool
	ID      ID
	// View reports that the transaction is read-only and makes no claims.
	View bool

	Stage Stage
	// Again reports that this attempt is a retry. Unless View is set, the caller may
	// set it before the first call, to claim keys from the start.
	Again bool
	// Era is the latest era seen, and Reached is an era that all shards have
	// reached.
	Era, Reached uint64
	// Visits are sorted by shard.
	Visits []Visit
	// Get is the read in progress, or zero. MoreKeys are read along with it.
	Get      kv.Op
	MoreKeys []string
	// Home is the shard that decides, and Epoch is its last known epoch. Epoch is
	// 0 until Commit is called.
	Home  int
	Epoch uint64

	Requests []Request
	// Owed holds the requests that notify the branches of a commit. They are
	// deferred while the era is spread.
	Owed []Request
	// Result is the read's result when the stage returns to Running, and the
	// commit's result from Tidying on. If Err is then not nil, nothing was
	// written.
	Result kv.Answer
	Err    error
}

// Visit is a driver's state for one shard.
type Visit struct {
	Shard int
	// Seen is this attempt's read set, and Txn is the transaction to execute, or
	// nil.
	Seen Seen
	Txn  *kv.Txn
	// Touched holds the keys that any attempt has touched.
	Touched Footprint
	// Claimed reports that the shard may hold a claim.
	Claimed bool
}

// takesPart reports whether the shard has a part in the commit of this attempt.
func (v *Visit) takesPart() bool { return v.Seen.Spans.Len() > 0 || v.Txn != nil }

// NewDriver returns the driver of a new transaction. All shards must have
// reached the era reached, which may be 0.
func NewDriver(splits Splits, id ID, view bool, reached uint64) *Driver {
	return &Driver{Splits: splits, ID: id, View: view, Era: reached, Reached: reached}
}

// number returns the number of a shard of Splits.
func (d *Driver) number(index int) int {
	if d.Numbers == nil {
		return index
	}
	return d.Numbers[index]
}

// owner returns the number of the shard that owns a key.
func (d *Driver) owner(key string) int { return d.number(d.Splits.Of(key)) }

func (d *Driver) findVisit(shard int) (at int, found bool) {
	return slices.BinarySearchFunc(d.Visits, shard, func(v Visit, shard int) int { return v.Shard - shard })
}

// visit returns the visit of a shard, to be changed before the next call.
func (d *Driver) visit(shard int) *Visit {
	at, found := d.findVisit(shard)
	if !d.InPlace || d.Visits == nil {
		d.Visits = append(make([]Visit, 0, max(len(d.Visits)+1, 2)), d.Visits...)
	}
	if !found {
		d.Visits = slices.Insert(d.Visits, at, Visit{Shard: shard})
	}
	return &d.Visits[at]
}

// visited is visit for a caller that does not change the result.
func (d *Driver) visited(shard int) *Visit {
	if at, found := d.findVisit(shard); found {
		return &d.Visits[at]
	}
	return d.visit(shard)
}

// ask begins a stage with a command for each visit for which there is one, and
// reports whether there was any.
func (d *Driver) ask(stage Stage, command func(*Visit) Command) bool {
	d.Stage, d.Requests = stage, nil
	for i := range d.Visits {
		if c := command(&d.Visits[i]); c != nil {
			d.Requests = append(d.Requests, Request{d.Visits[i].Shard, c})
		}
	}
	return len(d.Requests) > 0
}

func (d *Driver) claims() bool  { return d.Again && !d.View }
func (d *Driver) recalls() bool { return d.Again && d.View }

// Commit starts to commit t, which is empty if the function wrote nothing.
// Unless t and all earlier reads are within one shard, t must have only Then,
// with plain puts and deletes. epoch returns the last known epoch of a shard.
func (d *Driver) Commit(t *kv.Txn, epoch func(shard int) uint64) {
	d.Result = kv.Answer{Outcome: kv.Done}
	if len(t.If)+len(t.Then)+len(t.Else) == 0 {
		d.tidy() // the last read has checked all before it
		return
	}
	d.divide(t) // after which the visits may be modified
	d.Home = d.Visits[slices.IndexFunc(d.Visits, func(v Visit) bool { return v.Txn != nil })].Shard
	d.Epoch = max(epoch(d.Home), 1)
	if !d.ask(Claiming, d.touch) {
		d.proceed()
	}
}

// divide gives each shard its part of a transaction.
func (d *Driver) divide(t *kv.Txn) {
	if shard, whole := d.Splits.Home(t); whole {
		d.visit(d.number(shard)).Txn = t
		return
	}
	parts := map[int]*kv.Txn{}
	for _, o := range t.Then {
		for shard, span := range d.Splits.Cut(o.Span) {
			if parts[shard] == nil {
				parts[shard] = new(kv.Txn)
				d.visit(d.number(shard)).Txn = parts[shard]
			}
			o.Span = span
			parts[shard].Then = append(parts[shard].Then, o)
		}
	}
}

// touch notes what the part of a shard touches, and returns a claim if one is due.
func (d *Driver) touch(v *Visit) Command {
	if v.Txn == nil {
		return nil
	}
	before := v.Touched
	v.Touched.add(v.Txn)
	if !d.claims() || v.Touched.Reads.Len()+v.Touched.Writes.Len() == before.Reads.Len()+before.Writes.Len() {
		return nil
	}
	v.Claimed = true
	return Claim{d.ID, v.Touched}
}

// Retry begins the next attempt. The transaction keeps its age.
func (d *Driver) Retry() {
	d.Again, d.Get, d.Home, d.Epoch, d.Result = true, kv.Op{}, 0, 0, kv.Answer{}
	d.MoreKeys = nil
	if d.View {
		// Each shard has reached the era of whatever ended before the view began, and
		// one of them has answered since.
		d.Visits = nil
		d.Era++
		d.spread()
		return
	}
	d.Visits = slices.Clone(d.Visits)
	d.ask(Claiming, func(v *Visit) Command {
		*v = Visit{Shard: v.Shard, Touched: v.Touched, Claimed: true}
		return Claim{d.ID, v.Touched}
	})
}

// Abandon returns the requests that clean up a transaction that is given up
// while its requests may be in flight. Without them, recovery tasks clean it up
// later.
//
// It sends an inquiry to the home only if a Commit may be in flight. An inquiry
// can end the epoch, so frequent inquiries would keep other transactions from
// committing.
func (d *Driver) Abandon() (requests []Request) {
	for i := range d.Visits {
		v := &d.Visits[i]
		if v.Claimed {
			requests = append(requests, Request{v.Shard, Release{d.ID}})
		}
		switch {
		case !v.takesPart() || v.Shard == d.Home:
		case d.Stage == Committing:
			requests = append(requests, Request{d.Home, Deliver{From: v.Shard, Message: twopc.Inquiry{Txn: d.txn()}}})
		case d.Stage == Preparing || d.Stage == Aborting:
			requests = append(requests, Request{v.Shard, Deliver{From: d.Home, Message: twopc.Decision{Txn: d.txn(), Outcome: twopc.Aborted}}})
		}
	}
	return append(requests, d.Owed...)
}

// txn returns the name of this attempt in twopc. Attempts may share it, because
// the branches of one have ended before the next one begins.
func (d *Driver) txn() twopc.Txn {
	return twopc.Txn{Coordinator: Coordinator(d.Home), Epoch: d.Epoch, Number: d.ID.Number}
}

// AppendTo appends the canonical encoding of the driver's mutable state to b.
func (d *Driver) AppendTo(b []byte) []byte {
	b = wire.AppendBool(append(b, byte(d.Stage)), d.Again)
	b = wire.AppendUints(b, d.Era, d.Reached, uint64(d.Home), d.Epoch, uint64(len(d.Visits)))
	for i := range d.Visits {
		v := &d.Visits[i]
		b = wire.AppendBool(v.Touched.appendTo(v.Seen.appendTo(wire.AppendUint(b, v.Shard))), v.Claimed)
		if b = wire.AppendBool(b, v.Txn != nil); v.Txn != nil {
			b = appendAction(b, v.Txn)
		}
	}
	b = wire.AppendUint(b, len(d.MoreKeys))
	for _, key := range d.MoreKeys {
		b = wire.AppendString(b, key)
	}
	b = Answer{Keys: d.Result, Sends: d.Requests}.AppendTo(Look{Get: d.Get}.AppendTo(b))
	return wire.AppendString(Answer{Sends: d.Owed}.AppendTo(b), fmt.Sprint(d.Err))
}
