package kv

import (
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"
)

var errTooDeep = fmt.Errorf("transactions are nested more than %d deep", MaxDepth)

// nesting bounds the transactions within a transaction.
type nesting struct{ depth, size int }

// count counts a list of conditions or operations at the present depth.
func (n *nesting) count(length int) error {
	if n.depth > 0 {
		n.size += length
	}
	if size := max(length, n.size); size > MaxOps {
		return fmt.Errorf("a transaction with %d conditions or operations, expected at most %d", size, MaxOps)
	}
	if n.depth > MaxDepth {
		return errTooDeep
	}
	return nil
}

// check validates a transaction.
func (t *Txn) check() error { return t.checkWithin(&nesting{}) }

func (t *Txn) checkWithin(n *nesting) error {
	if err := n.count(len(t.If)); err != nil {
		return err
	}
	for i := range t.If {
		if err := t.If[i].check(); err != nil {
			return fmt.Errorf("condition %d: %w", i+1, err)
		}
	}
	if err := checkOps(t.Then, n); err != nil {
		return err
	}
	return checkOps(t.Else, n)
}

func (s Span) check() error {
	if s == (Span{}) {
		return errors.New("the key is empty")
	}
	return nil
}

func (c *Condition) check() error {
	switch {
	case c.Target < Version || c.Target > Lease:
		return fmt.Errorf("the target is %d, expected %d to %d", c.Target, Version, Lease)
	case c.Relation < Equal || c.Relation > NotEqual:
		return fmt.Errorf("the relation is %d, expected %d to %d", c.Relation, Equal, NotEqual)
	case c.Target == Value && c.Number != 0 || c.Target != Value && c.Text != "":
		return errors.New("a condition must use Text if Target is Value and Number otherwise; the other field must be zero")
	}
	return c.Span.check()
}

func (o *Op) check() error {
	allowed := Op{Kind: o.Kind, Span: o.Span}
	switch o.Kind {
	case KindGet:
		allowed.Revision, allowed.Limit, allowed.Without = o.Revision, o.Limit, min(o.Without, WithoutPairs)
	case KindPut:
		allowed.End, allowed.Value, allowed.Lease, allowed.Previous = "", o.Value, o.Lease, o.Previous
		allowed.Keep = min(o.Keep, KeepBoth)
		if o.Keep&KeepValue != 0 {
			allowed.Value = ""
		}
		if o.Keep&KeepLease != 0 {
			allowed.Lease = 0
		}
	case KindDelete:
		allowed.Previous = o.Previous
	case KindTxn:
		if o.Txn == nil || *o != (Op{Kind: KindTxn, Txn: o.Txn}) {
			return errors.New("a nested transaction must set Op.Txn and no other field")
		}
		return nil
	default:
		return fmt.Errorf("the kind is %d, expected %d to %d", o.Kind, KindGet, KindTxn)
	}
	if *o != allowed {
		return fmt.Errorf("an operation of kind %d sets fields that do not apply to it: %.200v", o.Kind, *o)
	}
	return o.Span.check()
}

func checkOps(ops []Op, n *nesting) error {
	if err := n.count(len(ops)); err != nil {
		return err
	}
	for i := range ops {
		err := ops[i].check()
		if err == nil && ops[i].Kind == KindTxn {
			n.depth++
			err = ops[i].Txn.checkWithin(n)
			n.depth--
		}
		if errors.Is(err, errTooDeep) && n.depth > 0 {
			return err // the path would name each level
		}
		if err != nil {
			return fmt.Errorf("operation %d: %w", i+1, err)
		}
	}
	if len(ops) < 2 {
		return nil
	}
	return checkOnce(ops)
}

// write is a put or delete that the operation at index op may execute.
type write struct {
	Span
	op int
}

// appendWrites appends the writes of one kind that o may execute.
func appendWrites(all []write, kind Kind, o *Op, op int) []write {
	switch o.Kind {
	case kind:
		all = append(all, write{o.Span, op})
	case KindTxn:
		for _, ops := range [...][]Op{o.Txn.Then, o.Txn.Else} {
			for i := range ops {
				all = appendWrites(all, kind, &ops[i], op)
			}
		}
	}
	return all
}

// checkOnce returns an error if one operation may put a key that another may
// put or delete, because a revision changes each key at most once. Then and
// Else of a nested transaction are exclusive, so they may write the same keys.
func checkOnce(ops []Op) error {
	var puts, deletions []write
	for i := range ops {
		puts, deletions = appendWrites(puts, KindPut, &ops[i], i), appendWrites(deletions, KindDelete, &ops[i], i)
	}
	slices.SortFunc(puts, func(a, b write) int { return strings.Compare(a.Key, b.Key) })
	other := make([]int, len(puts)) // the next put of another operation
	for i := len(puts) - 1; i >= 0; i-- {
		switch other[i] = i + 1; {
		case i+1 == len(puts):
		case puts[i].op == puts[i+1].op:
			other[i] = other[i+1]
		case puts[i].Key == puts[i+1].Key:
			return fmt.Errorf("key %.100q is put twice: %w", puts[i].Key, ErrTwice)
		}
	}
	for _, d := range deletions {
		at := sort.Search(len(puts), func(i int) bool { return puts[i].Key >= d.Key })
		if at < len(puts) && puts[at].op == d.op {
			at = other[at]
		}
		if at < len(puts) && d.Contains(puts[at].Key) {
			return fmt.Errorf("key %.100q is put and deleted: %w", puts[at].Key, ErrTwice)
		}
	}
	return nil
}
