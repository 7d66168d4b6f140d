package shard

import "github.com/tenet-go/tenet/kv"

// Peek is a shortcut for a [Look] with a large read set. Instead of taking the
// read set, it returns the keys that changed after Revision and those that are
// locked for writing, if there are at most Limit. So the cost of a transaction's
// reads does not grow with the number of earlier ones.
type Peek struct {
	Get             kv.Op
	Revision, Limit uint64
}

func (Peek) question() {}

// Peek returns the shortcut, and reports whether it is worth trying.
func (q *Look) Peek() (Peek, bool) {
	n := q.Seen.Spans.Len()
	return Peek{q.Get, q.Seen.Revision, uint64(n)}, n >= flatSpans
}

// Confirm turns the response to q's Peek into the response that q would have had.
// Unless that is Done, it reports false, and q must be executed after all.
func (q *Look) Confirm(a Answer) (Answer, bool) {
	last := len(a.Keys.Results) - 1
	if a.Outcome != Done || last < 0 {
		return a, false
	}
	for _, p := range a.Keys.Results[last].Pairs {
		if q.Seen.Spans.touches(kv.Span{Key: p.Key, End: p.Value}) {
			return a, false
		}
	}
	if a.Keys.Results = a.Keys.Results[:last]; last == 0 {
		a.Keys.Results = nil
	}
	return a, true
}

// peek adds a last result, which has a span in the key and value of each pair.
func (s *State) peek(q *Peek) Answer {
	a, _ := s.look(&Look{Get: q.Get})
	if a.Outcome != Done || q.Revision < s.keys.Compacted() || q.Revision > s.keys.Revision() {
		return Answer{Outcome: Stale}
	}
	var spans []kv.Pair
	scanned := s.keys.EachChange(kv.Changes{Span: kv.Prefix(""), From: q.Revision + 1}, func(p, _ *kv.Pair) bool {
		spans = append(spans, kv.Pair{Key: p.Key})
		return uint64(len(spans)) <= q.Limit
	})
	for i := 0; i < len(s.branches) && uint64(len(spans)) <= q.Limit; i++ {
		for span := range s.branches[i].locks.Writes.All() {
			spans = append(spans, kv.Pair{Key: span.Key, Value: span.End})
		}
	}
	if uint64(len(spans)) > q.Limit || scanned.Revision < s.keys.Revision() {
		return Answer{Outcome: Stale}
	}
	a.Keys.Results = append(a.Keys.Results, kv.Result{Pairs: spans})
	return a
}
