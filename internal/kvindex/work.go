package kvindex

import "sync/atomic"

// meter is nil except during Measure.
var meter atomic.Pointer[atomic.Uint64]

// Spend reports steps of the store's work to [Measure]. A step is a search in a
// node of an index, or an entry of the history or the database that is read,
// skipped or written.
func Spend(steps uint64) {
	if m := meter.Load(); m != nil {
		m.Add(steps)
	}
}

// Measure returns the steps that the whole process spends while f runs. It lets
// tests bound the cost of a request without a clock.
func Measure(f func()) uint64 {
	var steps atomic.Uint64
	meter.Store(&steps)
	defer meter.Store(nil)
	f()
	return steps.Load()
}
