package history

import "slices"

// Access is a read or write of a register whose key and value are integers.
type Access struct {
	Key, Value int64
	Write      bool
	// Nothing is true if the value of a read is unknown. Value is then unused.
	Nothing bool
}

// Packed holds the transactions of a history's operations as integers. Millions
// of them take much less time than Values, each of which has an entry in a
// global table.
type Packed struct {
	// Keys lists the keys if Access.Key is a position in it. If Keys is nil,
	// Access.Key is the key itself.
	Keys     []Value
	accesses []Access
	ends     []int // where the accesses of each operation end
}

// Add adds the transaction of the next operation.
func (p *Packed) Add(accesses ...Access) {
	p.Append(accesses...)
	p.End()
}

// Append adds accesses to the transaction of the next operation, which End
// completes.
func (p *Packed) Append(accesses ...Access) { p.accesses = append(p.accesses, accesses...) }

// End completes the transaction of the next operation.
func (p *Packed) End() { p.ends = append(p.ends, len(p.accesses)) }

// Grow makes room for more operations, with the given number of accesses in total.
func (p *Packed) Grow(operations, accesses int) {
	p.ends, p.accesses = slices.Grow(p.ends, operations), slices.Grow(p.accesses, accesses)
}

// Len returns the number of accesses of all operations.
func (p *Packed) Len() int { return len(p.accesses) }

// Key returns the key of an access.
func (p *Packed) Key(a *Access) Value {
	if p.Keys != nil {
		return p.Keys[a.Key]
	}
	return Int(a.Key)
}

// Of returns the accesses of an operation. The caller must not change them.
func (p *Packed) Of(i int) []Access {
	begin := 0
	if i > 0 {
		begin = p.ends[i-1]
	}
	return p.accesses[begin:p.ends[i]]
}

// At returns an operation, with its values even if they are packed.
func (h *History) At(i int32) Operation {
	op := h.Operations[i]
	if h.Packed != nil {
		var n Nested
		op.Input = n.transaction(h.Packed, int(i))
		if op.Status == OK {
			op.Output = op.Input
		}
	}
	return op
}

// Unpack sets the Input and Output of all operations whose values are packed.
func (h *History) Unpack() {
	if h.Packed == nil {
		return
	}
	var n Nested
	for i := range h.Operations {
		op := &h.Operations[i]
		op.Input = n.transaction(h.Packed, i)
		if op.Status == OK {
			op.Output = op.Input
		}
	}
	h.Packed = nil
}

var readName, writeName = Keyword("r"), Keyword("w")

// transaction returns [[:r key value] [:w key value] ...].
func (n *Nested) transaction(p *Packed, i int) Value {
	n.Begin()
	for k := range p.Of(i) {
		a := &p.Of(i)[k]
		name, value := readName, Nil
		if a.Write {
			name = writeName
		}
		if !a.Nothing {
			value = Int(a.Value)
		}
		n.Begin()
		n.Add(name)
		n.Add(p.Key(a))
		n.Add(value)
		n.End()
	}
	return n.Take()
}
