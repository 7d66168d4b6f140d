package counter

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Replica identifies one incarnation of a node. A process that starts without
// its predecessor's final state needs an Incarnation that the node has never
// used, such as a restart counter. Otherwise updates can be lost, possibly
// undetected; see ErrConflict.
type Replica struct {
	Node        machine.NodeID
	Incarnation uint64
}

// Compare orders replicas by node and incarnation.
func (r Replica) Compare(s Replica) int {
	return cmp.Or(cmp.Compare(r.Node, s.Node), cmp.Compare(r.Incarnation, s.Incarnation))
}

// before reports whether r is before s. It is Compare for the innermost loops.
func (r Replica) before(s Replica) bool {
	return r.Node < s.Node || r.Node == s.Node && r.Incarnation < s.Incarnation
}

// String returns the node and the incarnation, as in 1.3, or the node alone if
// the incarnation is 0.
func (r Replica) String() string {
	if r.Incarnation == 0 {
		return fmt.Sprint(r.Node)
	}
	return fmt.Sprintf("%d.%d", r.Node, r.Incarnation)
}

// AppendTo appends the canonical encoding to b.
func (r Replica) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, uint64(r.Node)), r.Incarnation)
}

func readReplica(r *wire.Reader) Replica { return Replica{r.Node(), r.Uvarint("its incarnation")} }

// Replicas is an immutable set of replicas. Consecutive incarnations of a node
// are stored as a single range. The zero value is empty.
type Replicas struct{ runs []run } // in order, and neither overlapping nor adjacent

// run is a node with its incarnations from first to last.
type run struct {
	node        machine.NodeID
	first, last uint64
}

// joins reports whether next starts within the run, before it, or right after it,
// at the same node. Then two runs that are in order are one.
func (a run) joins(next run) bool {
	return next.node == a.node && (next.first <= a.last || next.first-a.last == 1)
}

// Has reports whether the replica is in the set.
func (s Replicas) Has(r Replica) bool {
	// The first run that does not end before r is the only one that may have it.
	at, _ := slices.BinarySearchFunc(s.runs, r, func(a run, r Replica) int { return Replica{a.node, a.last}.Compare(r) })
	return at < len(s.runs) && s.runs[at].node == r.Node && s.runs[at].first <= r.Incarnation
}

// All yields the replicas in order.
func (s Replicas) All() iter.Seq[Replica] {
	return func(yield func(Replica) bool) {
		for _, a := range s.runs {
			for i := a.first; ; i++ {
				if !yield(Replica{a.node, i}) {
					return
				}
				if i == a.last {
					break
				}
			}
		}
	}
}

// Empty reports whether the set has no replicas.
func (s Replicas) Empty() bool { return len(s.runs) == 0 }

// Equal reports whether both sets have the same replicas.
func (s Replicas) Equal(o Replicas) bool { return slices.Equal(s.runs, o.runs) }

// with returns the set with one more replica.
func (s Replicas) with(r Replica) Replicas {
	return s.union(Replicas{[]run{{r.Node, r.Incarnation, r.Incarnation}}})
}

// union returns the replicas of both sets.
func (s Replicas) union(o Replicas) Replicas {
	all := slices.Concat(s.runs, o.runs)
	slices.SortFunc(all, func(a, b run) int { return Replica{a.node, a.first}.Compare(Replica{b.node, b.first}) })
	var joined []run
	for _, next := range all {
		if last := len(joined) - 1; last >= 0 && joined[last].joins(next) {
			joined[last].last = max(joined[last].last, next.last)
		} else {
			joined = append(joined, next)
		}
	}
	return Replicas{joined}
}

// String lists the replicas, as in [1.1-4 2].
func (s Replicas) String() string {
	words := make([]string, len(s.runs))
	for i, a := range s.runs {
		words[i] = Replica{a.node, a.first}.String()
		if a.last > a.first {
			words[i] = fmt.Sprintf("%d.%d-%d", a.node, a.first, a.last)
		}
	}
	return "[" + strings.Join(words, " ") + "]"
}

// appendTo appends the canonical encoding to b.
func (s Replicas) appendTo(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(s.runs)))
	for _, a := range s.runs {
		b = binary.AppendUvarint(Replica{a.node, a.first}.AppendTo(b), a.last-a.first)
	}
	return b
}

func readReplicas(r *wire.Reader) Replicas {
	var runs []run
	for i := range r.CountOf("the number of retired replicas", 3) {
		first := readReplica(r)
		more := r.Uvarint("the number of further incarnations")
		next := run{first.Node, first.Incarnation, first.Incarnation + more}
		if next.last < next.first {
			r.Fail("%d incarnations after %v overflow 64 bits", more, first)
		}
		runs = append(runs, next)
		if i == 0 {
			continue
		}
		if last := runs[i-1]; next.node < last.node || last.joins(next) {
			r.Fail("retired replica %v after %v, expected ascending order with consecutive incarnations in one run", first, Replica{last.node, last.last})
		}
	}
	return Replicas{runs}
}
