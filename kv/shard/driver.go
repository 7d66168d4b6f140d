package shard

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/twopc"
)

// Stage says what a Driver does.
type Stage byte

// The stages. In Running, Failed and Ended the driver has no requests.
const (
	// Running means that the function has its turn: call Read or Commit.
	Running Stage = iota
	// Claiming and Waiting get the transaction its turn.
	Claiming
	Waiting
	// Reading reads from one shard, and Checking asks the others whether what was
	// read before is unchanged.
	Reading
	Checking
	// Spreading brings all shards to the latest era that was seen.
	Spreading
	// Preparing collects the votes, Committing asks the home to decide, and
	// Aborting tells the branches of an abort.
	Preparing
	Committing
	Aborting
	// Failed means that the attempt had no effect: call Retry.
	Failed
	// Tidying means that the result is known, and that shards are being told.
	Tidying
	// Ended means that nothing is left to do.
	Ended
)

var stages = [...]string{
	"running", "claiming", "waiting", "reading", "checking", "spreading", "preparing", "committing", "aborting", "failed", "tidying", "ended",
}

func (s Stage) String() string { return stages[s] }

// ErrForeign means that a shard does not have the keys that the splits give it.
var ErrForeign = errors.New("the shards were opened with other splits")

// Driver makes all decisions for one transaction. Its owner carries out Requests,
// all at once, and gives the answers to Hear, until there are no more. A command
// must be applied at most once.
//
// The first attempt is optimistic. In later ones a transaction claims what it
// touches, and a view reads a snapshot.
//
// The fields are for reading. A driver changes no slice in place, so a copy of it
// is independent.
type Driver struct {
	Splits Splits
	ID     ID
	// View says that the transaction only reads, and claims nothing.
	View bool

	Stage Stage
	// Again says that this attempt is not the first.
	Again bool
	// Era is the latest era that was seen, and Reached one that all shards have.
	Era, Reached uint64
	// Visits are in the order of their shards.
	Visits []Visit
	// Get is the read that is under way, or zero.
	Get kv.Op
	// Home is the shard that decides, and Epoch the epoch that it is thought to have.
	// Epoch is 0 until the attempt is asked to commit.
	Home  int
	Epoch uint64

	Requests []Request
	// Owed are the requests that tell the branches of a commit. They wait while
	// the era is spread.
	Owed []Request
	// Result is that of the read when the stage is Running again, and that of the
	// commit from Tidying on. If Err is not nil then, nothing was changed.
	Result kv.Answer
	Err    error
}

// Visit is what a driver knows of one shard.
type Visit struct {
	Shard int
	// Seen is what this attempt has read, and Txn what it is to carry out, or nil.
	Seen Seen
	Txn  *kv.Txn
	// Touched is what all attempts have touched.
	Touched Footprint
	// Claimed says that the shard may have a claim.
	Claimed bool
}

// takesPart reports whether the shard has a part in the commit of this attempt.
func (v *Visit) takesPart() bool { return v.Seen.Spans.Len() > 0 || v.Txn != nil }

// NewDriver returns the driver of a transaction that begins. All shards have
// reached the given era, which may be 0.
func NewDriver(splits Splits, id ID, view bool, reached uint64) *Driver {
	return &Driver{Splits: splits, ID: id, View: view, Era: reached, Reached: reached}
}

// visit returns the visit of a shard, to be changed before the next call.
func (d *Driver) visit(shard int) *Visit {
	at, found := slices.BinarySearchFunc(d.Visits, shard, func(v Visit, shard int) int { return v.Shard - shard })
	if d.Visits = slices.Clone(d.Visits); !found {
		d.Visits = slices.Insert(d.Visits, at, Visit{Shard: shard})
	}
	return &d.Visits[at]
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

// Read begins a read of keys of one shard. All results of one attempt belong to
// one state of the whole store. A view that is tried again reads only get.Span.
func (d *Driver) Read(get kv.Op) {
	d.Get, d.Result = get, kv.Answer{}
	v := d.visit(d.Splits.Of(get.Key))
	if d.View || v.Touched.Reads.has(get.Span) {
		d.proceed()
		return
	}
	v.Touched.Reads = v.Touched.Reads.With(get.Span)
	if !d.claims() {
		d.proceed()
		return
	}
	v.Claimed = true
	d.Stage, d.Requests = Claiming, []Request{{v.Shard, Claim{d.ID, Footprint{Reads: SpansOf(get.Span)}}}}
}

// Commit begins to commit t, which is empty if the function has written nothing.
// Unless its keys and those that were read are all in one shard, t must have only
// Then, with plain puts and deletions. epoch returns the last known epoch of a
// shard.
func (d *Driver) Commit(t *kv.Txn, epoch func(shard int) uint64) {
	d.Result = kv.Answer{Outcome: kv.Done}
	if len(t.If)+len(t.Then)+len(t.Else) == 0 {
		d.tidy() // the last read has checked all before it
		return
	}
	d.divide(t)
	d.Visits = slices.Clone(d.Visits)
	d.Home = d.Visits[slices.IndexFunc(d.Visits, func(v Visit) bool { return v.Txn != nil })].Shard
	d.Epoch = max(epoch(d.Home), 1)
	if !d.ask(Claiming, d.touch) {
		d.proceed()
	}
}

// divide gives each shard its part of a transaction.
func (d *Driver) divide(t *kv.Txn) {
	if shard, whole := d.Splits.Home(t); whole {
		d.visit(shard).Txn = t
		return
	}
	parts := map[int]*kv.Txn{}
	for _, o := range t.Then {
		for shard, span := range d.Splits.Cut(o.Span) {
			if parts[shard] == nil {
				parts[shard] = new(kv.Txn)
				d.visit(shard).Txn = parts[shard]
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

// Abandon returns what ends a transaction that is given up while its requests may
// be on their way. Without them, errands would end it later.
//
// It asks the home only if a Commit may be on its way. An inquiry can end the
// epoch, and callers who give up all the time would let nobody commit.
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

// AppendTo appends the canonical encoding of what changes in a driver to b.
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
	b = Answer{Keys: d.Result, Sends: d.Requests}.AppendTo(Look{Get: d.Get}.AppendTo(b))
	return wire.AppendString(Answer{Sends: d.Owed}.AppendTo(b), fmt.Sprint(d.Err))
}
