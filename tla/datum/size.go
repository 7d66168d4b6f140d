package datum

// A filter of an infinite set may be infinite, finite or empty, and a filter of
// a huge set may be small. The count of such a set, and of a set built from it,
// is only an upper bound. An operation whose result depends on the count calls
// size, which refuses to guess.

// exact reports whether count returns the size of the set, and not an upper
// bound.
func (n *Node) exact() bool {
	if n.rep != repLazy || n.lazy().full.Load() != nil || n.lazy().set.count() < uncounted {
		return true
	}
	switch s := n.lazy().set.(type) {
	case *filtered:
		return false
	case *combination:
		if s.op == `\cup` {
			return s.a.node.surelyInfinite() || s.b.node.surelyInfinite()
		}
		return s.op == `\` && s.a.node.surelyInfinite() && !s.b.node.isInfinite()
	case *subsets:
		return s.of.node.exact()
	case *sequences:
		return s.of.node.exact()
	case *functions:
		return s.dom.node.exact() && s.rng.node.exact() && s.rng.node.count() > 1
	case *tuples:
		for _, set := range s.sets {
			if !set.node.exact() {
				return false
			}
		}
	}
	return true
}

func (n *Node) surelyInfinite() bool { return n.isInfinite() && n.exact() }

// size is count, but it panics with an *Error if the count is not exact.
func (n *Node) size() int64 {
	count := n.count()
	if count >= uncounted && !n.exact() {
		failLimit("cannot decide how many elements the set %s has", described(Datum{node: n}))
	}
	return count
}

// IsInfinite reports whether a set is infinite. Unlike !IsFinite, it panics with
// an *Error if this cannot be decided, as for {n \in Nat : p}.
func IsInfinite(set Datum) bool { return !IsFinite(set) && set.node.size() == infinite }

// failHash panics for a set that is given by a condition on an infinite set.
// Its form does not determine which sets it equals, so no hash would be right.
func failHash(set lazySet) uint64 {
	failLimit("cannot compute a fingerprint of the set %s, which may be infinite: use a finite set", described(lazily(set)))
	return 0
}
