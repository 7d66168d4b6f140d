package workload

import (
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
)

// unobserved returns why a history that passes is no evidence, or "". Updates alone
// pass every check, and so do reads of a system that nothing has changed.
func (c *check) unobserved(h *history.History) string {
	changed := false
	reads, failedReads, failedUpdates := 0, 0, 0
	for i := range h.Operations {
		op := &h.Operations[i]
		isRead, isUpdate := c.kindOf(op)
		switch {
		case op.Status == history.OK && isRead:
			reads++
			changed = changed || c.showsValue(op)
		case op.Status == history.OK:
			changed = changed || isUpdate
		case !account.HasEnded(op):
		case isRead:
			failedReads++
		case isUpdate:
			failedUpdates++
		}
	}
	switch {
	case reads == 0 && failedReads > 0 && c == &longFork: // needsRead covers the others
		return account.NothingSucceeded("read")
	case !changed && failedUpdates >= account.LeastFailedWrites:
		return account.NothingSucceeded("write")
	}
	return ""
}

// kindOf classifies a call. Those of kafka are neither: that check has its own rule.
func (c *check) kindOf(op *history.Operation) (isRead, isUpdate bool) {
	switch {
	case c == &longFork: // a transaction only reads or only writes, whatever its function
		isRead = account.HasRead(op.Input) || account.HasRead(op.Output)
		return isRead, !isRead
	case !c.knows(op.F), c == &kafka:
		return false, false
	case slices.Contains(updates, op.F):
		addsZero := c.isCounter() && op.Input == history.Int(0)
		return false, !addsZero
	}
	return true, false
}

// showsValue reports whether a successful read returned something that a new system
// does not have.
func (c *check) showsValue(read *history.Operation) bool {
	result := read.Output
	switch {
	case c == &longFork:
		return account.ReadsRegister(result)
	case c.isCounter():
		return result != history.Int(0)
	case read.F == "dequeue": // an empty collection is an element like any other
		return !result.IsNil()
	}
	isEmpty := result.Kind() >= history.KindList && result.Len() == 0
	return !result.IsNil() && !isEmpty
}

func (c *check) isCounter() bool { return strings.HasSuffix(c.name, "counter") }
