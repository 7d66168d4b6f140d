package certificate

import (
	"fmt"
	"math"

	"github.com/tenet-go/tenet/linearizability/transaction/isolation"
	"github.com/tenet-go/tenet/linearizability/transaction/proof"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// Holds verifies that p proves that h satisfies level l. If it does not, the
// error says what is wrong. The error is ErrTooLarge if the verification would
// take too long. The proof of snapshot isolation is Holds.Schedule, and that of
// the other levels is Holds.Order. Holds.Versions follows from it.
func Holds(h *txn.History, l isolation.Level, p *proof.Holds) error {
	if p == nil {
		return fmt.Errorf("%s: there is no proof", l)
	}
	c := &checker{reader: newReader(h), order: l.Order, at: make([]int32, len(h.Txns))}
	if l.Base == isolation.SnapshotIsolation {
		return c.schedule(p.Schedule)
	}
	if err := c.place(p.Order); err != nil {
		return err
	}
	if l.Base == isolation.Serializable {
		return c.serial(p.Order)
	}
	if err := c.reads(l.Base); err != nil {
		return err
	}
	if err := c.lists(p.Order); err != nil {
		return err
	}
	c.writers()
	switch l.Base {
	case isolation.ReadUncommitted, isolation.ReadCommitted:
		return nil
	case isolation.MonotonicAtomicView:
		return c.atomic(true)
	case isolation.ReadAtomic:
		if err := c.atomic(false); err != nil {
			return err
		}
		return c.ordered()
	case isolation.Causal, isolation.ParallelSnapshotIsolation:
		return c.visible(p.Order, l.Base)
	}
	return fmt.Errorf("%s: there is no such level", l)
}

// checker verifies one proof that a level holds.
type checker struct {
	*reader
	order isolation.Order
	// at has the position of each committed transaction in the order of
	// commits. Initial versions come before all of them.
	at []int32
	// found has the versions that committed transactions read from others:
	// found[foundAt[t]:foundAt[t+1]] are those of transaction t.
	found   []read
	foundAt []int32
	// keys[keysAt[t]:keysAt[t+1]] are the keys that transaction t wrote.
	keys   []txn.Key
	keysAt []int32
}

const before = -1 // the position of the initial state

// place verifies that an order has each committed transaction once, and
// respects sessions and real time.
func (c *checker) place(order []int32) error {
	for t := range c.at {
		c.at[t] = math.MinInt32
	}
	latest := int64(math.MinInt64) // the latest call so far
	for i, t := range order {
		if err := c.committed(t); err != nil {
			return fmt.Errorf("order: %w", err)
		}
		if c.at[t] >= 0 {
			return fmt.Errorf("order: %s occurs twice", c.h.Name(t))
		}
		c.at[t] = int32(i)
		if c.order == isolation.RealTime && c.h.Timed() && c.h.Txns[t].Return < latest {
			return fmt.Errorf("order: %s stands after a transaction that was called after it had returned", c.h.Name(t))
		}
		latest = max(latest, c.h.Txns[t].Call)
	}
	for _, session := range c.h.Sessions {
		last := int32(before)
		for _, t := range session {
			switch {
			case !c.h.Txns[t].Committed:
			case c.at[t] < 0:
				return fmt.Errorf("order: %s is missing", c.h.Name(t))
			case c.order != isolation.Unordered && c.at[t] < last:
				return fmt.Errorf("order: %s stands before a transaction that its session had done before", c.h.Name(t))
			default:
				last = c.at[t]
			}
		}
	}
	return nil
}

func (c *checker) committed(t int32) error {
	if t < 0 || int(t) >= len(c.h.Txns) || !c.h.Txns[t].Committed {
		return fmt.Errorf("transaction %d is none that committed", t)
	}
	return nil
}

// reads verifies that no read rules out the level by itself. From read
// committed on, it also verifies that each version was committed before it was
// read.
func (c *checker) reads(base isolation.Base) (err error) {
	c.found, c.foundAt = make([]read, 0, len(c.h.Versions)), make([]int32, len(c.h.Txns)+1)
	var t int32
	seen := func(r read) {
		c.found = append(c.found, r)
		if base >= isolation.ReadCommitted && c.source(r) >= c.at[t] {
			err = fmt.Errorf("order: %s stands before %s, whose %s it read", c.h.Name(t), c.h.Name(r.from), c.h.FormatOp(t, r.op))
		}
	}
	odd := func(op int32, a isolation.Anomaly) {
		if ruledOut(a) <= base {
			err = fmt.Errorf("%s: %s is %s", c.h.Name(t), c.h.FormatOp(t, op), a)
		}
	}
	for t = range int32(len(c.h.Txns)) {
		if c.h.Txns[t].Committed {
			c.look(t, seen, odd)
		}
		if err != nil {
			return err
		}
		c.foundAt[t+1] = int32(len(c.found))
	}
	return nil
}

// external returns the versions that a transaction read from others.
func (c *checker) external(t int32) []read { return c.found[c.foundAt[t]:c.foundAt[t+1]] }

func (c *checker) source(r read) int32 {
	if r.from == txn.Nobody {
		return before
	}
	return c.at[r.from]
}

// lists verifies that the lists that were read are beginnings of the lists that
// result from the appends in the given order. Elements of failed transactions
// are ignored: from read committed on, reads has verified that there are none.
func (c *checker) lists(order []int32) error {
	if c.h.Model != txn.Lists {
		return nil
	}
	whole := make([][]txn.Version, len(c.h.Keys))
	for _, t := range order {
		for _, op := range c.h.Txns[t].Ops {
			if op.Kind == txn.Append {
				whole[op.Key] = append(whole[op.Key], op.Version)
			}
		}
	}
	for _, t := range order {
		for k, op := range c.h.Txns[t].Ops {
			if op.Kind == txn.Read && !c.begins(whole[op.Key], op.List) {
				return fmt.Errorf("order: %s did %s, which is not the beginning of what is appended in this order", c.h.Name(t), c.h.FormatOp(t, int32(k)))
			}
		}
	}
	return nil
}

// begins reports whether a list is the beginning of the whole one. Elements
// that failed transactions appended are ignored.
func (c *checker) begins(whole, list []txn.Version) bool {
	n := 0
	for _, v := range list {
		if w := c.writer(v); w != txn.Nobody && !c.h.Txns[w].Committed {
			continue
		}
		if n == len(whole) || whole[n] != v {
			return false
		}
		n++
	}
	return true
}
