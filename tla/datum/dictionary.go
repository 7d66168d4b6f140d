package datum

import "sync/atomic"

// Dictionary encodes values that have many parts in common. Millions of states
// are made of a few thousand messages and states of nodes. A Dictionary keeps the
// first parts that it meets, and encodes each as a number. Values that it decodes
// share these parts, whose hashes are known.
//
// Like states, parts are told apart by their hashes. The zero Dictionary is
// empty, and a nil Dictionary keeps nothing. Several goroutines may use one at
// once.
type Dictionary struct {
	words [dictionaryDepths * dictionaryWords]atomic.Pointer[Node]
	// foreign is set if another process made the encodings: see ImportTables.
	foreign *tables
	// elements counts those of all words, with their parts.
	elements atomic.Int64
}

const (
	// Each depth has its own words, since there are many more different values
	// than different parts of them. All deeper parts count as the last depth.
	dictionaryDepths = 3
	dictionaryWords  = 1 << 12
	dictionaryProbes = 2

	// Words stay in memory while the states that had them go to disk. So the
	// elements of one word are limited, and those of all words, to 32 MiB.
	wordElements       = 1 << 12
	dictionaryElements = 1 << 21
)

// AppendTo is like the function AppendTo. Only this Dictionary can decode the
// result.
func (y *Dictionary) AppendTo(b []byte, d Datum) []byte { return y.appendValue(b, d, 0) }

// Decode reads a value that AppendTo appended. It returns the value and the
// bytes after it.
func (y *Dictionary) Decode(b []byte) (Datum, []byte, error) {
	d := decoder{rest: b, dictionary: y}
	v := d.value(0)
	if d.err != nil {
		return Datum{}, nil, d.err
	}
	return v, d.rest, nil
}

// number returns the number of a node, and gives it one if there is room.
func (y *Dictionary) number(n *Node, depth int) (number uint64, ok bool) {
	if y == nil || len(n.elems) == 0 || !n.isPlain() {
		return 0, false
	}
	sum := n.hashSum()
	first := uint64(min(depth, dictionaryDepths-1) * dictionaryWords)
	for probe := range uint64(dictionaryProbes) {
		number = first + (sum+probe)%dictionaryWords
		word := &y.words[number]
		if word.Load() == nil {
			if !y.makeRoom(n) {
				return 0, false
			}
			word.CompareAndSwap(nil, n)
		}
		if word.Load().hashSum() == sum {
			return number, true
		}
	}
	return 0, false
}

// makeRoom counts a new word, or reports that it is too large.
func (y *Dictionary) makeRoom(n *Node) bool {
	if y.elements.Load() >= dictionaryElements {
		return false
	}
	left := n.roomAfter(wordElements)
	if left < 0 {
		return false
	}
	y.elements.Add(int64(wordElements - left))
	return true
}

// roomAfter subtracts the elements of a node and of its parts from room. It stops
// counting when the result is negative.
func (n *Node) roomAfter(room int) int {
	room -= len(n.elems)
	for _, e := range n.elems {
		if room < 0 {
			break
		}
		if e.Kind() >= KindSet {
			room = e.node.roomAfter(room)
		}
	}
	return room
}

// word returns the node that has a number, or nil.
func (y *Dictionary) word(number uint64) *Node {
	if y == nil || number >= uint64(len(y.words)) {
		return nil
	}
	return y.words[number].Load()
}
