package check

import (
	"encoding/binary"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/tla/internal/paged"
)

// queue has the chunks of one level, in order. Many goroutines may use it.
type queue struct {
	mu      sync.Mutex
	entries []entry
	chunks  int64
	file    paged.File
}

// entry is a chunk in memory, or else the chunks that the file has from offset
// up to end. So chunks on disk take no memory each.
type entry struct {
	chunk       *chunk
	offset, end int64
}

// headerSize is the number of bytes before a chunk on disk. They have its
// number of states in the low byte, and its size in the others.
const headerSize = 8

func newQueue(dir string) *queue { return &queue{file: paged.File{Dir: dir}} }

// len returns the number of chunks.
func (q *queue) len() int64 {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.chunks
}

// push adds a chunk that stays in memory.
func (q *queue) push(c *chunk) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.entries = append(q.entries, entry{chunk: c})
	q.chunks++
}

// spill adds a packed chunk on disk.
func (q *queue) spill(c *chunk) error {
	b := binary.LittleEndian.AppendUint64(make([]byte, 0, headerSize+len(c.packed)), uint64(len(c.packed))<<8|uint64(c.count))
	b = append(b, c.packed...)
	q.mu.Lock()
	defer q.mu.Unlock()
	offset, err := q.file.Append(b)
	if err != nil {
		return err
	}
	if n := len(q.entries); n == 0 || q.entries[n-1].chunk != nil {
		q.entries = append(q.entries, entry{offset: offset})
	}
	q.entries[len(q.entries)-1].end = offset + int64(len(b))
	q.chunks++
	return nil
}

// pop removes the first chunk and returns it, or nil.
func (q *queue) pop() (*chunk, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.chunks == 0 {
		return nil, nil
	}
	first := &q.entries[0]
	c, err := q.next(first)
	if first.isEmpty() {
		q.entries = q.entries[1:]
	}
	q.chunks--
	return c, err
}

// unpop adds a chunk before all others.
func (q *queue) unpop(c *chunk) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.entries = slices.Insert(q.entries, 0, entry{chunk: c})
	q.chunks++
}

func (e *entry) isEmpty() bool { return e.chunk == nil && e.offset == e.end }

// next removes the first chunk from an entry.
func (q *queue) next(e *entry) (*chunk, error) {
	if c := e.chunk; c != nil {
		e.chunk = nil
		return c, nil
	}
	var b [headerSize]byte
	if err := q.file.Read(b[:], e.offset); err != nil {
		return nil, err
	}
	header := binary.LittleEndian.Uint64(b[:])
	c := &chunk{count: int(byte(header)), packed: make([]byte, header>>8)}
	if err := q.file.Read(c.packed, e.offset+headerSize); err != nil {
		return nil, err
	}
	e.offset += headerSize + int64(len(c.packed))
	return c, nil
}

// each calls visit with each chunk, and leaves the queue as it is. It needs
// exclusive access.
func (q *queue) each(visit func(*chunk)) error {
	for _, e := range q.entries {
		for !e.isEmpty() {
			c, err := q.next(&e)
			if err != nil {
				return err
			}
			visit(c)
		}
	}
	return nil
}
