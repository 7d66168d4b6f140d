package causal

import (
	"slices"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/machine"
)

// summaryBytes is about the size of a summary's records. It is small, because a host's
// appends wait while it writes one.
const summaryBytes = 1 << 10

// Records summarizes the replica as an image of its older values, the log, and any
// staged parts. A summary has only one Recent, so as much of the log as possible
// follows that in batches.
func (r *Replica) Records() (records []machine.Record) {
	before, tail := r.replayable()
	inTail := func(u *Update) bool { return !before.Has(u.Dot) }
	older := image{before, slices.DeleteFunc(r.values.all(), inTail)}
	partBytes := summaryBytes + 16*len(r.seen.AppendTo(nil)) // each part repeats a vector
	for p := (Part{}); !p.Last; {
		p = older.part(p.Offset+uint64(len(p.Values)), partBytes)
		records = append(records, p)
	}
	records = append(records, Recent(slices.DeleteFunc(r.log.all(), inTail)))
	for len(tail) > 0 {
		batch := fitting(tail, summaryBytes)
		records, tail = append(records, Batch(batch)), tail[len(batch):]
	}
	for offset := 0; offset < len(r.staged.values); {
		p := r.staged.part(uint64(offset), partBytes)
		p.Last = false
		records = append(records, p)
		offset += len(p.Values)
	}
	return records
}

// replayable returns the end of the log in causal order, and the vector without it. It
// goes back until replaying an update would resurrect its value, because the update
// that has replaced it is not in the log.
func (r *Replica) replayable() (before clock.Vector, tail []*Update) {
	updates := r.log.all()
	slices.SortFunc(updates, (*Update).Compare)
	taken, replaced := map[uint64]uint64{}, map[string]clock.Vector{}
	for _, u := range slices.Backward(updates) {
		later := replaced[u.Key]
		_, shown := slices.BinarySearchFunc(r.values.get(u.Key), u, (*Update).Compare)
		survives := !u.Delete && !later.Has(u.Dot)
		if survives != shown || u.Dot.Count != r.seen.Count(u.Dot.Node)-taken[u.Dot.Node] {
			break
		}
		if r.contradicts(u) {
			break
		}
		later.Merge(u.Replaces)
		replaced[u.Key] = later
		taken[u.Dot.Node]++
		tail = append(tail, u)
	}
	slices.Reverse(tail)
	for node, count := range r.seen.All() {
		if count > taken[node] {
			before.Learn(clock.Dot{Node: node, Count: count - taken[node]})
		}
	}
	return before, tail
}

// contradicts reports whether an update of the log disagrees with a shown value, so
// that replaying the update would change or remove that value. The log and the
// values are stored apart, and nothing checks that they agree.
func (r *Replica) contradicts(u *Update) bool {
	for _, v := range r.values.get(u.Key) {
		if v.Dot != u.Dot {
			if u.Replaces.Has(v.Dot) {
				return true
			}
			continue
		}
		if v.Value != u.Value || v.Replaces.Compare(u.Replaces) != clock.Equal {
			return true
		}
	}
	return false
}
