package shard

// lockIndex counts the locks of all branches, so that a footprint without a
// conflict is not compared with each branch.
type lockIndex struct {
	keys map[string]lockCount
	// ranges counts the locks on ranges, which are not indexed.
	ranges int
}

type lockCount struct{ readers, writers int }

// count adds the locks of a branch if change is 1, and removes them if it is -1.
func (x *lockIndex) count(f Footprint, change int) {
	x.countSpans(f.Reads, lockCount{readers: change})
	x.countSpans(f.Writes, lockCount{writers: change})
}

func (x *lockIndex) countSpans(spans Spans, change lockCount) {
	for span := range spans.All() {
		if span.End != "" {
			x.ranges += change.readers + change.writers
			continue
		}
		c := x.keys[span.Key]
		if c = (lockCount{c.readers + change.readers, c.writers + change.writers}); c == (lockCount{}) {
			delete(x.keys, span.Key)
		} else {
			x.keys[span.Key] = c
		}
	}
}

// mayConflict reports false only if no branch conflicts with f.
func (x *lockIndex) mayConflict(f Footprint) bool {
	if x.ranges > 0 || len(x.keys) == 0 {
		return x.ranges > 0
	}
	for span := range f.Reads.All() {
		if span.End != "" || x.keys[span.Key].writers > 0 {
			return true
		}
	}
	for span := range f.Writes.All() {
		if span.End != "" || x.keys[span.Key] != (lockCount{}) {
			return true
		}
	}
	return false
}
