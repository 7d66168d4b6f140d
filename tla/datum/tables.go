package datum

import "encoding/binary"

// An encoding refers by number to texts, domains and the words of a Dictionary.
// The numbers depend on what the process has done, so another process needs
// these three tables to decode it.

// tables has what the numbers of another process stand for in this one.
type tables struct {
	names   []int64
	domains []*Node
}

// ExportTables returns what another process needs to decode all that the
// Dictionary has encoded so far: see [ImportTables].
func (y *Dictionary) ExportTables() []byte {
	var words []byte
	for i := range y.words {
		if word := y.words[i].Load(); word != nil {
			words = AppendTo(binary.AppendUvarint(words, uint64(i)), Datum{node: word})
		}
	}
	// Each table is read after those that refer to it, since the tables grow.
	interned, texts := *domains.table.Load(), *names.table.Load()
	b := binary.AppendUvarint(nil, uint64(len(texts)))
	for _, n := range texts {
		b = append(binary.AppendUvarint(b, uint64(len(n.text))), n.text...)
	}
	b = binary.AppendUvarint(b, uint64(len(interned)))
	for _, dom := range interned {
		b = AppendTo(b, Datum{node: dom})
	}
	return append(b, words...)
}

// ImportTables reads the result of [Dictionary.ExportTables], and returns a
// function that is like the Decode method of that Dictionary. Both processes
// must have the same version of this package.
func ImportTables(b []byte) (decode func([]byte) (Datum, []byte, error), err error) {
	t := &tables{}
	y := &Dictionary{foreign: t}
	d := decoder{rest: b, dictionary: y}
	for n := d.number(); n > 0 && d.err == nil; n-- {
		size := d.number()
		if size > uint64(len(d.rest)) {
			return nil, errShort
		}
		t.names, d.rest = append(t.names, internBytes(d.rest[:size])), d.rest[size:]
	}
	for n := d.number(); n > 0 && d.err == nil; n-- {
		set := d.value(0)
		if d.err != nil || set.Kind() != KindSet || domainOf(set) == nil {
			return nil, errUnknown
		}
		t.domains = append(t.domains, domainOf(set))
	}
	for len(d.rest) > 0 {
		number, word := d.number(), d.value(0)
		if d.err != nil || number >= uint64(len(y.words)) || word.Kind() < KindSet {
			return nil, errUnknown
		}
		y.words[number].Store(word.node)
	}
	return y.Decode, d.err
}

// name returns the n of the text that has a number in an encoding.
func (y *Dictionary) name(number uint64) (n int64, known bool) {
	if y == nil || y.foreign == nil {
		return withNumber(number)
	}
	if number >= uint64(len(y.foreign.names)) {
		return 0, false
	}
	return y.foreign.names[number], true
}

// domain returns the domain that has a number in an encoding.
func (y *Dictionary) domain(number uint64) (node *Node, known bool) {
	if y == nil || y.foreign == nil {
		return domainWithNumber(number)
	}
	if number >= uint64(len(y.foreign.domains)) {
		return nil, false
	}
	return y.foreign.domains[number], true
}
