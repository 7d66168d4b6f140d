package check

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// chunkStates is how many states a worker takes at a time.
const chunkStates = 64

// chunk holds some states of a level: as values or as bytes, depending on the
// memory that is left. Bytes take a fraction of the memory of values, and cost
// the garbage collector no time.
type chunk struct {
	count   int
	numbers []number
	values  []datum.Datum // of the states, one after the other; nil if they are packed
	packed  []byte
	weight  int64 // the bytes that count as alive or packed in the frontier
}

// chunkOverhead is about the memory of a packed chunk besides its bytes.
const chunkOverhead = 160

// frontier holds the states of two levels: the states to be expanded, and the
// states that were found.
type frontier struct {
	width int              // values in a state
	live  int64            // limit of the bytes of states as values
	limit int64            // limit of the bytes of packed states in memory, 0 for no limit
	parts datum.Dictionary // of packed states

	current, next *queue

	alive  atomic.Int64 // estimated bytes of the states that are held as values
	packed atomic.Int64 // bytes of packed states in memory
	// spilled counts the states that were written to disk.
	spilled atomic.Int64
}

// put adds a state to a chunk of the next level, and returns the chunk for the
// next call.
func (f *frontier) put(c *chunk, s eval.State, n number) (*chunk, error) {
	if c == nil {
		c = &chunk{numbers: make([]number, 0, chunkStates), values: make([]datum.Datum, 0, chunkStates*f.width)}
	}
	c.numbers, c.values = append(c.numbers, n), append(c.values, s...)
	if c.count++; c.count < chunkStates {
		return c, nil
	}
	return nil, f.seal(c)
}

// seal adds a chunk to the next level, and decides how it is held.
func (f *frontier) seal(c *chunk) error {
	if c == nil {
		return nil
	}
	c.weight = f.weight(c)
	// An infinite set has no encoding, so states with one stay as values.
	if f.alive.Add(c.weight) <= f.live || f.shrink(c) != nil || f.limit == 0 || f.packed.Load() <= f.limit {
		f.next.push(c)
		return nil
	}
	f.packed.Add(-c.weight)
	f.spilled.Add(int64(c.count))
	return f.next.spill(c)
}

// shrink replaces the values of a chunk by their packed form.
func (f *frontier) shrink(c *chunk) error {
	packed, err := f.pack(c)
	if err != nil {
		return err
	}
	f.alive.Add(-c.weight)
	*c = chunk{count: c.count, packed: packed, weight: int64(len(packed)) + chunkOverhead}
	f.packed.Add(c.weight)
	return nil
}

// weight estimates the bytes that the states of a chunk take as values: several
// times their packed form, less the parts that they share with other states. It
// measures only the first state.
func (f *frontier) weight(c *chunk) int64 {
	var buffer [512]byte
	sample, err := appendState(buffer[:0], c.values[:f.width])
	if err != nil {
		return int64(c.count * f.width * 64)
	}
	return int64(c.count * (len(sample)*12 + f.width*16))
}

// pack encodes the states of a chunk. Successors of one state share most of
// their values. So a value is written once in a chunk, and where it comes again
// there is only the distance to the state that has it.
func (f *frontier) pack(c *chunk) (packed []byte, err error) {
	defer recovered(&err)
	packed = make([]byte, 0, int(c.weight)/8)
	var hashes [chunkStates]uint64 // of one variable
	for _, n := range c.numbers {
		packed = binary.AppendUvarint(packed, uint64(n))
	}
	for variable := range f.width {
	states:
		for i := range c.count {
			v := c.values[i*f.width+variable]
			hashes[i] = v.Hash()
			for before := i - 1; before >= 0; before-- {
				if hashes[before] == hashes[i] {
					packed = append(packed, byte(i-before))
					continue states
				}
			}
			packed = f.parts.AppendTo(append(packed, 0), v)
		}
	}
	return bytes.Clone(packed), nil // drops the spare capacity
}

func appendState(b []byte, s eval.State) (_ []byte, err error) {
	defer recovered(&err)
	for _, v := range s {
		b = datum.AppendTo(b, v)
	}
	return b, nil
}

// take returns a chunk of the current level with its values, or nil if no chunk
// is left.
func (f *frontier) take() (*chunk, error) {
	c, err := f.current.pop()
	switch {
	case c == nil:
		return nil, err
	case c.packed == nil:
		f.alive.Add(-c.weight)
		return c, nil
	}
	f.packed.Add(-c.weight)
	if err := f.unpack(c, f.parts.Decode); err != nil {
		return nil, fmt.Errorf("check: a state that was packed cannot be read: %w", err)
	}
	return c, nil
}

// giveBack undoes take for the states of a chunk from an index on.
func (f *frontier) giveBack(c *chunk, from int) {
	if from < c.count {
		f.current.unpop(&chunk{count: c.count - from, numbers: c.numbers[from:], values: c.values[from*f.width:]})
	}
}

// decoder reads a value, and returns the bytes after it.
type decoder func([]byte) (datum.Datum, []byte, error)

var errMalformed = errors.New("the encoding of a state is malformed")

// unpack replaces the packed form of a chunk by its values.
func (f *frontier) unpack(c *chunk, decode decoder) (err error) {
	packed := c.packed
	c.packed, c.numbers, c.values = nil, make([]number, c.count), make([]datum.Datum, c.count*f.width)
	for i := range c.numbers {
		n, read := binary.Uvarint(packed)
		if read <= 0 {
			return errMalformed
		}
		c.numbers[i], packed = number(n), packed[read:]
	}
	for variable := range f.width {
		for i := range c.count {
			if len(packed) == 0 || int(packed[0]) > i {
				return errMalformed
			}
			at, back := i*f.width+variable, int(packed[0])
			if packed = packed[1:]; back > 0 {
				c.values[at] = c.values[at-back*f.width]
			} else if c.values[at], packed, err = decode(packed); err != nil {
				return err
			}
		}
	}
	return nil
}

// state returns a state of a loaded chunk.
func (f *frontier) state(c *chunk, i int) eval.State {
	return c.values[i*f.width : (i+1)*f.width : (i+1)*f.width]
}

// advance makes the next level the current one. All chunks of the current level
// must be taken, and all of the next level sealed.
func (f *frontier) advance() error {
	f.current, f.next = f.next, f.current
	return f.next.file.Reset()
}

func (f *frontier) close() {
	f.current.file.Close()
	f.next.file.Close()
}
