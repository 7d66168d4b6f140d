package check

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/internal/checkpoint"
	"github.com/tenet-go/tenet/tla/internal/paged"
)

// A checkpoint has these parts, in this order. None depends on the memory limit.
//
//	format        checkpointFormat
//	header        see header.go
//	tables        what the numbers in encoded values stand for
//	fingerprints  in ascending order, and 0
//	histories     their number; for each, its length and its origins
//	queues        for both levels: the number of chunks; for each, its count and bytes
//	graph         with liveness: for each array, its length and words; then the notes

// checkpointFormat must be raised if these parts change, or the encodings, hashes
// or fingerprints of values, or the order of successors. TestStoredCheckpoint
// notices such changes.
const checkpointFormat = 1

var errUnwritable = errors.New("a state or a register has a value that cannot be written, such as an infinite set")

// save writes a checkpoint. No worker may run.
func (s *search) save(w *checkpoint.Writer) (err error) {
	defer paged.Catch(&err)
	if err := s.seal(); err != nil {
		return err
	}
	// All values are encoded first, because that extends the tables.
	h, err := s.header()
	if err != nil || s.frontier.shrinkAll() != nil || s.graph != nil && len(s.graph.unwritable) > 0 {
		return errUnwritable
	}
	text, err := json.Marshal(h)
	if err != nil {
		return err
	}
	w.Word(checkpointFormat)
	w.Bytes(text)
	w.Bytes(s.frontier.parts.ExportTables())
	if err := cmp.Or(s.saveSeen(w), s.saveHistories(w), saveQueue(w, s.frontier.current), saveQueue(w, s.frontier.next)); err != nil {
		return err
	}
	if s.graph != nil {
		s.graph.save(w)
	}
	return nil
}

// restore reads a checkpoint into a search that has no states yet.
func (s *search) restore(r *checkpoint.Reader) {
	var err error
	defer func() { r.Fail(err) }()
	defer paged.Catch(&err)
	if format := r.Word(); format != checkpointFormat {
		r.Fail(fmt.Errorf("it has format %d, and this version of Tenet reads format %d; use the version that wrote it", format, checkpointFormat))
	}
	var h header
	if !wellFormed(r, json.Unmarshal(r.Bytes(), &h)) {
		return
	}
	r.Fail(s.compare(&h))
	decode, malformed := datum.ImportTables(r.Bytes())
	if !wellFormed(r, malformed) || !wellFormed(r, s.adopt(&h, decode)) {
		return
	}
	r.Fail(s.seen.restore(func() (uint64, error) { return r.Word(), nil }, h.Distinct))
	s.restoreHistories(r)
	s.restoreQueue(r, decode)
	r.Fail(s.frontier.advance())
	s.restoreQueue(r, decode)
	if s.graph != nil {
		s.graph.restore(r, decode)
	}
}

// wellFormed notes an error in what was read, and reports whether the reading can
// go on.
func wellFormed(r *checkpoint.Reader, err error) bool {
	if err != nil {
		r.Corrupt("%v", err)
	}
	return r.Err() == nil
}

func (s *search) saveSeen(w *checkpoint.Writer) error {
	for next := s.seen.sorted(); ; {
		fp, err := next()
		if w.Word(fp); fp == 0 || err != nil {
			return err
		}
	}
}

func (s *search) saveHistories(w *checkpoint.Writer) error {
	w.Word(uint64(len(s.histories)))
	for _, h := range s.histories {
		w.Word(h.count)
		for i := range h.parts {
			part, err := h.part(uint64(i), &s.past)
			if err != nil {
				return err
			}
			for _, o := range part {
				w.Word(o)
			}
		}
	}
	return nil
}

func (s *search) restoreHistories(r *checkpoint.Reader) {
	first := s.workers[0]
	first.limitHistory()
	for i, n := uint64(0), r.Word(); i < n && r.Err() == nil; i++ {
		if i == uint64(len(s.histories)) {
			s.histories = append(s.histories, &history{})
		}
		for left := r.Word(); left > 0 && r.Err() == nil; left-- {
			_, err := s.histories[i].add(origin(r.Word()), first.disk)
			r.Fail(err)
		}
	}
}

// shrinkAll packs all chunks that have values.
func (f *frontier) shrinkAll() error {
	for _, q := range []*queue{f.current, f.next} {
		for _, e := range q.entries {
			if e.chunk == nil || e.chunk.packed != nil {
				continue
			}
			if err := f.shrink(e.chunk); err != nil {
				return err
			}
		}
	}
	return nil
}

func saveQueue(w *checkpoint.Writer, q *queue) error {
	w.Word(uint64(q.len()))
	return q.each(func(c *chunk) {
		w.Word(uint64(c.count))
		w.Bytes(c.packed)
	})
}

// restoreQueue reads the chunks of a level into the next level.
func (s *search) restoreQueue(r *checkpoint.Reader, decode decoder) {
	for left := r.Word(); left > 0 && r.Err() == nil; left-- {
		count := r.Word()
		if count == 0 || count > chunkStates {
			r.Corrupt("a chunk has %d states, expected 1 to %d", count, chunkStates)
			return
		}
		if c := (&chunk{count: int(count), packed: r.Bytes()}); wellFormed(r, s.frontier.unpack(c, decode)) {
			r.Fail(s.frontier.seal(c))
		}
	}
}

func (g *stateGraph) arrays() []*paged.Array { return append(g.Arrays(), g.fps, g.ends) }

func (g *stateGraph) save(w *checkpoint.Writer) {
	for _, a := range g.arrays() {
		w.Word(a.Len())
		for i := range a.Len() {
			w.Word(a.At(i))
		}
	}
	var b []byte
	for left, at := g.Len(), uint64(0); left > 0; left-- {
		b, at = g.notes.Read(b[:0], at)
		w.Bytes(b)
	}
}

func (g *stateGraph) restore(r *checkpoint.Reader, decode decoder) {
	for _, a := range g.arrays() {
		a.Clear()
		for left := r.Word(); left > 0 && r.Err() == nil; left-- {
			a.Push(r.Word())
		}
	}
	var b []byte
	for left := g.fps.Len(); left > 0 && r.Err() == nil; left-- {
		if n, err := g.decode(r.Bytes(), decode); wellFormed(r, err) {
			b, _ = g.encode(b[:0], &n) // what was decoded has an encoding
			g.notes.Append(b)
		}
	}
}
