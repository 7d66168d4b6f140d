package causal

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/clock"
)

// log has the latest updates of each node, without a gap up to the last one that
// is shown.
type log struct {
	runs  []run // in the order of the nodes
	bytes int
}

type run struct {
	node    uint64
	updates []*Update
}

// of returns the run of a node, which it adds if there is none.
func (l *log) of(node uint64) *run {
	at, found := l.find(node)
	if !found {
		l.runs = slices.Insert(l.runs, at, run{node: node})
	}
	return &l.runs[at]
}

func (l *log) find(node uint64) (at int, found bool) {
	return slices.BinarySearchFunc(l.runs, node, func(r run, node uint64) int { return cmp.Compare(r.node, node) })
}

func (l *log) add(u *Update) {
	r := l.of(u.Dot.Node)
	r.updates = append(r.updates, u)
	l.bytes += u.size()
}

// dropOldest drops the oldest update of a run.
func (l *log) dropOldest(r *run) {
	l.bytes -= r.updates[0].size()
	r.updates[0] = nil
	r.updates = r.updates[1:]
}

// forget drops all updates of a node.
func (l *log) forget(node uint64) {
	for r := l.of(node); len(r.updates) > 0; {
		l.dropOldest(r)
	}
}

// trim drops updates until the log fits in limit bytes. It trims the longest
// run, so that a busy node does not evict the few updates of a partitioned one.
func (l *log) trim(limit int) {
	for l.bytes > limit {
		longest := &l.runs[0]
		for i := range l.runs {
			if len(l.runs[i].updates) > len(longest.updates) {
				longest = &l.runs[i]
			}
		}
		l.dropOldest(longest)
	}
}

// between returns the updates that seen has and have lacks, node by node, or false
// if the log does not go back that far. seen is where the log ends.
func (l *log) between(have, seen clock.Vector) (tails [][]*Update, ok bool) {
	for node, count := range seen.All() {
		if count <= have.Count(node) {
			continue
		}
		lacks := count - have.Count(node)
		at, found := l.find(node)
		if !found || uint64(len(l.runs[at].updates)) < lacks {
			return nil, false
		}
		updates := l.runs[at].updates
		tails = append(tails, updates[len(updates)-int(lacks):])
	}
	return tails, true
}

// first returns the first updates of some runs, in the order of Update.Compare: as
// many as fit into limit bytes, and at least one. No run is empty.
func first(tails [][]*Update, limit int) (updates []*Update, more bool) {
	for len(tails) > 0 {
		least := 0
		for i := range tails {
			if tails[i][0].Compare(tails[least][0]) < 0 {
				least = i
			}
		}
		u := tails[least][0]
		if limit -= u.size(); limit < 0 && len(updates) > 0 {
			return updates, true
		}
		updates = append(updates, u)
		if tails[least] = tails[least][1:]; len(tails[least]) == 0 {
			tails = slices.Delete(tails, least, least+1)
		}
	}
	return updates, false
}

// all returns all updates, in the order of their dots.
func (l *log) all() (updates []*Update) {
	for _, r := range l.runs {
		updates = append(updates, r.updates...)
	}
	return updates
}

func (l *log) clone() log {
	c := log{slices.Clone(l.runs), l.bytes}
	for i := range c.runs {
		c.runs[i].updates = slices.Clone(c.runs[i].updates)
	}
	return c
}
