package txn

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
)

// Options say how to decode.
type Options struct {
	Model Model
	// Init is the value, in addition to nil, of registers that have not been
	// written. Only transactions that failed may write it; otherwise a read
	// could not tell whether it read the initial value or the written one.
	Init history.Value
	// InitIfUnwritten says that the format uses Init for keys that were not
	// written. If this value is also written to a key, reads of it have read
	// the written value.
	InitIfUnwritten bool
	// Single says that operations are not lists of micro-operations. Each is a
	// transaction with one operation on its Key: a read (or get) or a write (or
	// put), as in the models register and kv. For lists it is a read or an
	// append.
	Single bool
}

// Decode makes transactions from the operations of h, whose values are lists of
// micro-operations such as [[:r 3 nil] [:w 3 6]]. Errors are of type
// *history.Error. It is an error if an operation is not a transaction of the
// model, or if a value is written to a key twice, since a read could not tell
// which of the two it read.
func Decode(h *history.History, o Options) (*History, error) {
	if err := h.Validate(); err != nil {
		return nil, err
	}
	if o.Single || o.Model == Lists {
		h.Unpack()
	}
	d := &decoder{
		history:  &History{Source: h, Model: o.Model, Txns: make([]Txn, 0, len(h.Operations))},
		init:     o.Init,
		single:   o.Single,
		guess:    o.InitIfUnwritten,
		keys:     map[history.Value]Key{},
		versions: map[written]Version{},
		sessions: map[int64]int32{},
	}
	if h.Packed != nil {
		d.history.Versions = make([]Written, 0, h.Packed.Len()*5/8) // somewhat more than half of them are writes
		d.ops = make([]Op, 0, h.Packed.Len())
	}
	for i := range h.Operations {
		op := &h.Operations[i]
		if !o.Single && !op.Key.IsNil() {
			return nil, flaw(h, op, fmt.Errorf("a transaction of the independent object %v: expected transactions that name keys in their operations only", op.Key))
		}
		if err := d.operation(int32(i), op); err != nil {
			return nil, flaw(h, op, err)
		}
	}
	d.initial()
	d.commit()
	return d.history, nil
}

// written identifies a version by its key and value.
type written struct {
	key   Key
	value history.Value
}

type decoder struct {
	history *History
	init    history.Value
	single  bool
	guess   bool // InitIfUnwritten
	keys    map[history.Value]Key
	// smallKeys does the same as keys for small integers. Its values are
	// counted from 1, and 0 means unknown.
	smallKeys []Key
	integers  integers
	versions  map[written]Version
	sessions  map[int64]int32
	longest   [][]Version // the longest list that was read of each key
	ops       []Op        // memory for the operations of later transactions
	// unwritten says that a value was read before a transaction that wrote it
	// was decoded.
	unwritten bool
	// unknown says that the outcome of a transaction is unknown.
	unknown bool

	asked, done []micro // scratch
	scratch     []Version
}

// operation adds the transaction of an operation.
func (d *decoder) operation(i int32, op *history.Operation) error {
	if d.history.Source.Packed != nil {
		return d.packed(i, op)
	}
	micros, err := d.micros(op)
	if err != nil {
		return err
	}
	return d.add(i, op, micros)
}

// begin adds a transaction without its operations, and returns its number.
func (d *decoder) begin(source int32, op *history.Operation) int32 {
	t := Txn{Source: source, Status: op.Status, Call: op.Call, Return: op.Return, Session: d.session(op.Process)}
	if op.Status == history.Info {
		t.Return, d.unknown = history.Never, true
	}
	n := int32(len(d.history.Txns))
	d.history.Sessions[t.Session] = append(d.history.Sessions[t.Session], n)
	d.history.Txns = append(d.history.Txns, t)
	return n
}

// add adds a transaction. If a value was read before its write was decoded, its
// version has the writer Nobody until then.
func (d *decoder) add(source int32, op *history.Operation, micros []micro) error {
	n := d.begin(source, op)
	begin := d.room(len(micros))
	for i := range micros {
		m := &micros[i]
		if m.kind == Read && op.Status == history.Info {
			continue
		}
		o := Op{Kind: m.kind, Key: d.key(m.key), Version: Initial}
		switch {
		case m.kind != Read:
			if err := d.write(n, int32(len(d.ops)-begin), &o, m.value); err != nil {
				return err
			}
		case op.Status == history.OK && d.history.Model == Lists:
			d.setList(&o, m.list)
		case op.Status == history.OK && !m.value.IsNil():
			o.Version = d.read(o.Key, m.value)
		}
		d.ops = append(d.ops, o)
	}
	d.history.Txns[n].Ops = d.ops[begin:len(d.ops):len(d.ops)]
	return nil
}

// room makes room for n operations and returns the position of the first one.
// The operations of many transactions share a slice, which saves work for the
// garbage collector.
func (d *decoder) room(n int) int {
	const block = 1 << 12
	if cap(d.ops)-len(d.ops) < n {
		d.ops = make([]Op, 0, max(n, min(block, n*cap(d.history.Txns))))
	}
	return len(d.ops)
}

// setList sets the list that a read returned.
func (d *decoder) setList(op *Op, elements history.Cursor) {
	op.List = d.list(op.Key, elements)
	if len(op.List) > 0 {
		op.Version = op.List[len(op.List)-1]
	}
}

func (d *decoder) session(process int64) int32 {
	n, known := d.sessions[process]
	if !known {
		n = int32(len(d.history.Sessions))
		d.sessions[process] = n
		d.history.Sessions = append(d.history.Sessions, nil)
	}
	return n
}

// smallKeys limits the integer keys that are looked up without a hash table:
// they must be less than this number.
const smallKeys = 1 << 20

func (d *decoder) key(v history.Value) Key {
	i, isInt := v.Int()
	if isInt && 0 <= i && i < int64(len(d.smallKeys)) && d.smallKeys[i] > 0 {
		return d.smallKeys[i] - 1
	}
	k, known := d.keys[v]
	if !known {
		k = Key(len(d.history.Keys))
		d.keys[v] = k
		if isInt && 0 <= i && i < smallKeys {
			d.smallKeys = append(d.smallKeys, make([]Key, max(0, int(i)+1-len(d.smallKeys)))...)
			d.smallKeys[i] = k + 1
		}
		d.history.Keys = append(d.history.Keys, v)
		d.longest = append(d.longest, nil)
	}
	return k
}

// write sets the version that op, operation k of transaction n, has written.
// The write of a failed transaction counts only if its value was read and no
// other transaction has written it.
func (d *decoder) write(n, k int32, op *Op, value history.Value) error {
	if done, err := d.writeInitial(n, k, op, value); done {
		return err
	}
	op.Version = d.version(op.Key, value)
	w := &d.history.Versions[op.Version]
	failed := func(t int32) bool { return d.history.Txns[t].Status == history.Fail }
	switch {
	case w.Txn == Nobody || w.Txn != n && failed(w.Txn) && !failed(n):
		w.Txn, w.Op = n, k
	case failed(n):
	default:
		source := &d.history.Source.Operations[d.history.Txns[w.Txn].Source]
		return fmt.Errorf("%s of %v to key %v: the transaction of %s on line %d wrote it too; expected values that are written to a key at most once",
			op.Kind, value, d.history.Keys[op.Key], source.Who(), source.CallLine)
	}
	return nil
}

// writeInitial handles writes of the initial value. It reports whether the
// write needs no further work.
func (d *decoder) writeInitial(n, k int32, op *Op, value history.Value) (done bool, err error) {
	switch {
	case value.IsNil() || value != d.init || d.history.Model == Lists:
		return false, nil
	case d.history.Txns[n].Status == history.Fail: // a separate version that cannot have been read
		op.Version = Version(len(d.history.Versions))
		d.history.Versions = append(d.history.Versions, Written{Key: op.Key, Value: value, Txn: n, Op: k})
		return true, nil
	case d.guess:
		return false, nil
	}
	return true, fmt.Errorf("%s of %v to key %v, which is its initial value: expected other values, since a read of it would be ambiguous",
		op.Kind, value, d.history.Keys[op.Key])
}

// version returns the version of a key with the given value. If there is none,
// it adds one.
func (d *decoder) version(k Key, value history.Value) Version {
	next := Version(len(d.history.Versions))
	if i, isInt := value.Int(); isInt {
		if v := d.integers.version(i, k, next, d.history.Versions); v != next {
			return v
		}
	} else {
		name := written{k, value}
		if v, known := d.versions[name]; known {
			return v
		}
		d.versions[name] = next
	}
	d.history.Versions = append(d.history.Versions, Written{Key: k, Value: value, Txn: Nobody, Op: Nobody})
	return next
}

// read returns the version of a key with the value that was read.
func (d *decoder) read(k Key, value history.Value) Version {
	v := d.version(k, value)
	if d.history.Versions[v].Txn == Nobody {
		d.unwritten = true
	}
	return v
}

// list returns the versions of the elements of a list. If one list is a prefix
// of another, they share memory.
func (d *decoder) list(k Key, elements history.Cursor) []Version {
	known := d.longest[k]
	n, prefix := 0, true // the first n elements are the same as in known; with prefix, the list has no others
	for elements.Len() > 0 {
		e := elements.Value()
		if prefix && n < len(known) && d.history.Versions[known[n]].Value == e {
			n++
			continue
		}
		if prefix {
			d.scratch, prefix = append(d.scratch[:0], known[:n]...), false
		}
		d.scratch = append(d.scratch, d.read(k, e))
	}
	switch {
	case prefix:
		return known[:n:n]
	case n == len(known):
		known = append(known, d.scratch[n:]...) // after the end of all lists returned so far
		d.longest[k] = known
		return known[:len(known):len(known)]
	}
	return slices.Clone(d.scratch)
}

// initial finds the reads of the initial value: the value was read and no
// transaction has written it.
func (d *decoder) initial() {
	if !d.unwritten || d.init.IsNil() || d.history.Model == Lists {
		return
	}
	for t := range d.history.Txns {
		ops := d.history.Txns[t].Ops
		for k := range ops {
			if ops[k].Version == Initial {
				continue
			}
			if w := &d.history.Versions[ops[k].Version]; w.Txn == Nobody && w.Value == d.init {
				ops[k].Version = Initial
			}
		}
	}
}

// commit finds out which transactions took effect.
func (d *decoder) commit() {
	txns := d.history.Txns
	for i := range txns {
		if txns[i].Status != history.OK {
			continue
		}
		txns[i].Committed = true
		if !d.unknown {
			continue
		}
		for k := range txns[i].Ops {
			op := &txns[i].Ops[k]
			if op.Kind != Read {
				continue
			}
			d.observed(op.Version)
			for _, v := range op.List {
				d.observed(v)
			}
		}
	}
}

// observed marks the writer of a version that a transaction read as committed.
func (d *decoder) observed(v Version) {
	if v == Initial || d.history.Versions[v].Txn == Nobody {
		return
	}
	if w := &d.history.Txns[d.history.Versions[v].Txn]; w.Status == history.Info {
		w.Committed = true
	}
}
