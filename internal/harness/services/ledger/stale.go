package ledger

import (
	"context"
	"encoding/json"
	"sort"

	"github.com/tenet-go/tenet/internal/harness/service"
)

const staleReads = "a stale read has the state of its index"

// watchLocal reads a node's state without a quorum, waits for a change, and reads again.
func (w *full) watchLocal(ctx context.Context, c *service.Client, group int) error {
	before, err := w.readStale(ctx, c, group)
	if err != nil {
		return err
	}
	if err := call(c, func() error { return nodeOf(c).groups[group].WaitForChange(ctx, before) }); err != nil {
		return err
	}
	after, err := w.readStale(ctx, c, group)
	if err != nil {
		return err
	}
	if after <= before {
		w.Failf(staleReads, "at %s, WaitForChange returns for the index %d, but ReadStale then has %d", c.Name, before, after)
	}
	return nil
}

// readStale checks that the state has exactly the commands up to the index, and that the
// index has not gone back in this process.
func (w *full) readStale(ctx context.Context, c *service.Client, group int) (index uint64, err error) {
	n, l := nodeOf(c), w.ledgers[group]
	floor := n.staleIndexes[group]
	var response string
	c.Block(func() {
		index, err = n.groups[group].ReadStale(ctx, func() { response = n.apps[group].Query(wholeState) })
	})
	if err != nil {
		return 0, err
	}
	if index < floor {
		w.Failf(staleReads, "at %s, ReadStale has the index %d, after an earlier call had %d", c.Name, index, floor)
	}
	n.staleIndexes[group] = max(n.staleIndexes[group], index)

	var s state
	if json.Unmarshal([]byte(response), &s) != nil || s.Group != group {
		w.Failf(staleReads, "ReadStale at %s returns %.200q, which is no state of its group", c.Name, response)
		return index, nil
	}
	// A node on the disk of another cluster may show that cluster's state.
	if w.foreign(s) || !l.compare(c.Name, s) {
		return index, nil
	}
	want := sort.Search(len(l.entries), func(i int) bool { return l.entries[i].index > index }) - 1
	if s.position() != want {
		w.Failf(staleReads, "at %s, ReadStale has the index %d and the state after %d commands, expected %d", c.Name, index, s.position(), want)
	}
	return index, nil
}
