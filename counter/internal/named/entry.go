package named

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// MaxName is the length of the longest name, in bytes.
const MaxName = 512

// Key identifies a counter. The expiry is part of the identity, so a late copy
// of an expired counter is recognized without a tombstone.
type Key struct {
	Name string
	// Expires is a Unix time in milliseconds, or 0 for never.
	Expires int64
	Bounded bool
}

func (k Key) expiredAt(now int64) bool { return k.Expires != 0 && k.Expires <= now }

func (k Key) appendTo(b []byte) []byte {
	return wire.AppendBool(wire.AppendUint(wire.AppendString(b, k.Name), k.Expires), k.Bounded)
}

func readKey(r *wire.Reader) Key {
	return Key{r.String("a name"), readTime(r), r.Bool("the kind of a counter")}
}

func readTime(r *wire.Reader) int64 { return int64(r.AtMost("a time", math.MaxInt64)) }

// readAmount reads what binary.AppendVarint has written.
func readAmount(r *wire.Reader) int64 {
	n := r.Uvarint("an amount")
	return int64(n>>1) ^ -int64(n&1)
}

// replica is one incarnation of a node.
type replica struct {
	node        machine.NodeID
	incarnation uint64
}

// cell is what one incarnation has added to one holder's rights in one epoch. The
// holder is zero unless the counter is bounded. A base cell, with the epoch 0,
// is the sum over all writers and folded epochs.
type cell struct {
	epoch, writer uint64
	holder        replica
	version       uint64
	amount        int64
}

func compareCells(a, b cell) int {
	return cmp.Or(cmp.Compare(a.epoch, b.epoch), cmp.Compare(a.writer, b.writer),
		cmp.Compare(a.holder.node, b.holder.node), cmp.Compare(a.holder.incarnation, b.holder.incarnation))
}

// findCell returns where a cell is among sorted ones, or would be.
func findCell(cells []cell, c cell) (at int, found bool) {
	return slices.BinarySearchFunc(cells, c, compareCells)
}

// entry is the state of a counter. It is always sent whole, so a node that
// knows a decrement also knows where its rights came from.
type entry struct {
	Key
	// folded is the first epoch that is not in the base cells.
	folded uint64
	cells  []cell // sorted
}

func (e *entry) value() (sum int64) {
	for _, c := range e.cells {
		sum += c.amount
	}
	return sum
}

func (e *entry) rights(holder replica) (sum int64) {
	for _, c := range e.cells {
		if c.holder == holder {
			sum += c.amount
		}
	}
	return sum
}

// cell returns a cell, which it creates if necessary.
func (e *entry) cell(epoch, writer uint64, holder replica) *cell {
	c := cell{epoch: epoch, writer: writer, holder: holder}
	i, found := findCell(e.cells, c)
	if !found {
		e.cells = slices.Insert(e.cells, i, c)
	}
	return &e.cells[i]
}

// add adds a cell's version and amount to those at its place.
func (e *entry) add(c cell) {
	known := e.cell(c.epoch, c.writer, c.holder)
	known.version += c.version
	known.amount += c.amount
}

// split returns the cells before an epoch, and the rest.
func (e *entry) split(epoch uint64) (before, rest []cell) {
	i, _ := findCell(e.cells, cell{epoch: epoch})
	return e.cells[:i], e.cells[i:]
}

// fold moves the epochs before final into the base cells.
func (e *entry) fold(final uint64) {
	if final <= e.folded {
		return
	}
	before, rest := e.split(final)
	e.folded, e.cells = final, slices.Clone(rest)
	for _, c := range before {
		e.add(cell{holder: c.holder, amount: c.amount})
	}
	e.cells = dropEmptyBases(e.cells)
}

func dropEmptyBases(cells []cell) []cell {
	return slices.DeleteFunc(cells, func(c cell) bool { return c.epoch == 0 && c.amount == 0 })
}

// compareBases prefers the later fold. Folds at one epoch are equal unless
// several disks were rolled back, and even then the nodes must converge.
func compareBases(a, b entry) int {
	x, _ := a.split(1)
	y, _ := b.split(1)
	return cmp.Or(cmp.Compare(a.folded, b.folded), slices.CompareFunc(x, y, func(c, d cell) int {
		return cmp.Or(compareCells(c, d), cmp.Compare(c.amount, d.amount))
	}))
}

// join returns the least upper bound of two states of a counter.
func join(a, b entry) entry {
	if compareBases(a, b) < 0 {
		a, b = b, a
	}
	a.cells = slices.Clone(a.cells)
	_, unfolded := b.split(max(a.folded, 1))
	for _, c := range unfolded {
		a.update(c)
	}
	return a
}

// update stores a cell, unless the entry has the same version of it or a later one.
func (e *entry) update(c cell) {
	if known := e.cell(c.epoch, c.writer, c.holder); known.version < c.version {
		*known = c
	}
}

// packed is a valid encoded entry. The node, its storage and its messages share
// one copy of it.
type packed string

func (e *entry) pack() packed {
	b := wire.AppendUint(e.appendTo(make([]byte, 0, 256)), e.folded)
	for _, c := range e.cells {
		b = wire.AppendUints(b, c.epoch, c.writer, c.version, uint64(c.holder.node))
		if c.holder.node != 0 {
			b = wire.AppendUint(b, c.holder.incarnation^c.writer) // one byte for a writer's own rights
		}
		b = binary.AppendVarint(b, c.amount)
	}
	return packed(b)
}

func readCell(r *wire.Reader) cell {
	c := cell{epoch: r.Uvarint("an epoch"), writer: r.Uvarint("a writer"), version: r.Uvarint("a version")}
	if c.holder.node = r.Node(); c.holder.node != 0 {
		c.holder.incarnation = r.Uvarint("a holder") ^ c.writer
	}
	c.amount = readAmount(r)
	return c
}

func (p packed) key() Key { return readKey(wire.OfString(string(p))) }

func (p packed) unpack() entry {
	r := wire.OfString(string(p))
	e := entry{Key: readKey(r), folded: r.Uvarint("an epoch"), cells: make([]cell, 0, 4)}
	for r.More() {
		e.cells = append(e.cells, readCell(r))
	}
	return e
}

// AppendTo appends the entry with its length.
func (p packed) AppendTo(b []byte) []byte { return wire.AppendString(b, string(p)) }

func readPacked(outer *wire.Reader) packed {
	text := outer.String("a counter")
	r := wire.OfString(text)
	readKey(r)
	folded := r.Uvarint("an epoch")
	var last cell
	for i := 0; r.More() && !r.Failed(); i++ {
		c := readCell(r)
		if i > 0 && compareCells(last, c) >= 0 || c.epoch != 0 && c.epoch < folded {
			r.Fail("cell %d is out of order", i)
		}
		last = c
	}
	if err := r.End(); err != nil {
		outer.Fail("a counter: %v", err)
	}
	return packed(text)
}
