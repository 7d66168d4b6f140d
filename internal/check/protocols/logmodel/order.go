package logmodel

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Order is the log as the applications know it. It is an immutable value.
type Order struct {
	// Log has the entries that any application was told to apply.
	Log Sequence[Entry]
	// Applied has, for each node, the index up to which its application has
	// applied the log, 0 while the node is down.
	Applied []uint64
	// Missed says that a snapshot has taken the place of entries that a node has
	// missed while it ran.
	Missed bool
	// Wrong describes the first command to an application that does not follow
	// the ones before it, or differs from what another node was told. It is "" if
	// there was none.
	Wrong string
}

// Entry is what applications are told to apply at an index.
type Entry struct {
	Data     string
	Internal bool
}

// NewOrder returns the order of a cluster whose nodes are 1, 2, 3... log is
// committed at the beginning.
func NewOrder(nodes int, log ...Entry) Order {
	o := Order{Applied: make([]uint64, nodes)}
	for _, e := range log {
		o.Log = o.Log.With(e)
	}
	return o
}

// Len returns the length of the log.
func (o *Order) Len() uint64 { return uint64(o.Log.Len()) }

// After returns the order after a step, and whether it has changed.
func (o *Order) After(step *explore.Step) (Order, bool) {
	if step.Event.Kind != explore.Crash && len(step.Applies) == 0 {
		return *o, false
	}
	next, at := *o, step.After.ID
	next.Applied = slices.Clone(o.Applied)
	if step.Event.Kind == explore.Crash {
		next.Applied[at-1] = 0
	}
	for _, a := range step.Applies {
		switch c := a.Command.(type) {
		case replog.Restored:
			next.restore(at, c.Restored())
		case replog.Committed:
			for e := range c.Committed() {
				next.apply(at, e)
			}
		default:
			next.wrong("node %d gives its application %v, which is a %T, expected a replog.Committed or replog.Restored", at, c, c)
		}
	}
	return next, true
}

func (o *Order) apply(at machine.NodeID, e replog.Entry) {
	applied := &o.Applied[at-1]
	is := Entry{e.Data, e.Internal}
	switch {
	case e.Index != *applied+1:
		o.wrong("node %d applies the entry at %d after the one at %d", at, e.Index, *applied)
		return
	case e.Index > o.Len():
		o.Log = o.Log.With(is)
	case *o.Log.At(int(*applied)) != is:
		o.wrong("node %d applies %v at %d, where another node has applied %v", at, is, e.Index, *o.Log.At(int(*applied)))
	}
	*applied++
}

func (o *Order) restore(at machine.NodeID, s machine.Blob) {
	applied := &o.Applied[at-1]
	if s.Index <= *applied || s.Index > o.Len() {
		o.wrong("node %d restores %v after it has applied the log up to %d of %d", at, s, *applied, o.Len())
	}
	o.Missed = o.Missed || *applied > 0
	*applied = s.Index
}

// wrong sets Wrong if it is not set yet.
func (o *Order) wrong(format string, args ...any) {
	if o.Wrong == "" {
		o.Wrong = fmt.Sprintf(format, args...)
	}
}

// AppendTo appends the canonical encoding to b.
func (o *Order) AppendTo(b []byte) []byte {
	b = binary.AppendUvarint(b, o.Len())
	for i := range o.Log.Len() {
		e := o.Log.At(i)
		b = append(b, wire.Bit(e.Internal))
		b = wire.AppendString(b, e.Data)
	}
	for _, applied := range o.Applied {
		b = binary.AppendUvarint(b, applied)
	}
	b = append(b, wire.Bit(o.Missed))
	return wire.AppendString(b, o.Wrong)
}
