package causal

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Replica is the result of applying a node's log records. It is both the node's
// storage and its visible state. [Protocol.Empty] creates it. It implements
// machine.Summarized.
//
// Callers must not modify the updates that its methods return.
type Replica struct {
	logBytes int
	seen     clock.Vector
	values   table
	log      log
	// staged has the parts of an image whose last part has not come.
	staged image
}

// image is all values of a replica whose vector is of, in the order of byKey, or
// the first of them. Values are only appended.
type image struct {
	of     clock.Vector
	values []*Update
}

// recordBytes is how many bytes of updates a Batch has at most. The log of a host
// limits the size of records.
const recordBytes = 16 << 20

// Seen returns the version vector of the visible updates. The caller must not
// modify it, and it is valid only until the next Add.
func (r *Replica) Seen() clock.Vector { return r.seen }

// Get returns the values of a key, sorted by [Update.Compare]. Later changes to
// the replica do not affect the result.
func (r *Replica) Get(key string) []*Update { return slices.Clip(r.values.get(key)) }

// Keys returns the existing keys under a prefix, in order.
func (r *Replica) Keys(prefix string) []string { return r.values.keys(prefix) }

// Values returns the values of all keys, in key order.
func (r *Replica) Values() []*Update { return r.values.all() }

// Log returns the recent updates that are kept for peers, sorted by dot.
func (r *Replica) Log() []*Update { return r.log.all() }

// Staged returns the vector and the values received so far of an incomplete
// image. They are not visible yet.
func (r *Replica) Staged() (of clock.Vector, values []*Update) {
	return r.staged.of, slices.Clip(r.staged.values)
}

// Add applies a record. On error, the replica is unchanged.
func (r *Replica) Add(record machine.Record) (err error) {
	switch record := record.(type) {
	case Batch:
		err = r.addBatch(record)
	case Part:
		err = r.addPart(record)
	case Recent:
		err = r.addRecent(record)
	default:
		err = fmt.Errorf("a record of type %T, expected a Batch, a Part or a Recent", record)
	}
	if err != nil {
		return fmt.Errorf("causal: storage with %v: %w", r.seen, err)
	}
	r.log.trim(r.logBytes)
	if Covers(r.seen, r.staged.of) {
		r.staged = image{}
	}
	return nil
}

func (r *Replica) addBatch(updates Batch) error {
	if err := follow(r.seen, updates); err != nil {
		return err
	}
	for _, u := range updates {
		r.seen.Learn(u.Dot)
		r.values.apply(u)
		r.log.add(u)
	}
	return nil
}

func (r *Replica) addPart(p Part) error {
	var before *Update
	if p.Offset > 0 {
		if r.staged.of.Compare(p.Of) != clock.Equal || uint64(len(r.staged.values)) != p.Offset {
			return fmt.Errorf("a part of %v from %d, expected a first part or one of %v from %d", p.Of, p.Offset, r.staged.of, len(r.staged.values))
		}
		before = r.staged.values[p.Offset-1]
	}
	if err := p.check(before); err != nil {
		return err
	}
	if p.Offset == 0 {
		r.staged = image{of: p.Of}
	}
	r.staged.values = append(r.staged.values, p.Values...)
	if p.Last {
		r.merge(r.staged)
	}
	return nil
}

// merge shows all that an image shows. A value that one side has seen and no longer
// has was replaced.
func (r *Replica) merge(m image) {
	var values []*Update
	for _, v := range r.values.all() {
		if _, both := slices.BinarySearchFunc(m.values, v, byKey); both || !m.of.Has(v.Dot) {
			values = append(values, v)
		}
	}
	for _, v := range m.values {
		if !r.seen.Has(v.Dot) {
			values = append(values, v)
		}
	}
	slices.SortFunc(values, byKey)
	r.values = tableOf(values)
	for node, count := range m.of.All() {
		if count > r.seen.Count(node) {
			r.log.forget(node) // it would have a gap
		}
	}
	r.seen.Merge(m.of)
}

func (r *Replica) addRecent(updates Recent) error {
	if r.log.bytes > 0 {
		return errors.New("a second log, expected one in a summary")
	}
	for i, u := range updates {
		fits := u.Dot.Count == r.seen.Count(u.Dot.Node)
		if i+1 < len(updates) && updates[i+1].Dot.Node <= u.Dot.Node {
			fits = updates[i+1].Dot == clock.Dot{Node: u.Dot.Node, Count: u.Dot.Count + 1}
		}
		if !fits {
			return fmt.Errorf("a log with a gap after %v, expected the latest updates of each node, in order", u.Dot)
		}
	}
	for _, u := range updates {
		r.log.add(u)
	}
	return nil
}

// part returns the part of an image that begins at an offset.
func (m image) part(offset uint64, limit int) Part {
	rest := m.values[offset:]
	values := fitting(rest, limit)
	return Part{m.of, offset, values, len(values) == len(rest)}
}

// Clone returns an independent copy.
func (r *Replica) Clone() machine.Durable { return r.clone() }

func (r *Replica) clone() *Replica {
	return &Replica{r.logBytes, r.seen.Clone(), tableOf(r.values.all()), r.log.clone(), image{r.staged.of, slices.Clip(r.staged.values)}}
}

// AppendTo appends the canonical encoding to b.
func (r *Replica) AppendTo(b []byte) []byte {
	return r.staged.appendTo(wire.AppendList(image{r.seen, r.values.all()}.appendTo(b), r.log.all()))
}

func (m image) appendTo(b []byte) []byte { return wire.AppendList(m.of.AppendTo(b), m.values) }

// String returns the vector and the values.
func (r *Replica) String() string { return fmt.Sprintf("%v %s", r.seen, list(r.values.all())) }
