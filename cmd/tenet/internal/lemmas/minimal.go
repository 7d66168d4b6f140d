package lemmas

import "slices"

// judge evaluates lemmas on the counterexamples that they have not seen.
func (f *inference) judge(lemmas []*lemma) {
	for _, l := range lemmas {
		for ; l.judged < len(f.counterexamples); l.judged++ {
			if l.judged%64 == 0 {
				l.before, l.after = append(l.before, 0), append(l.after, 0)
			}
			c := f.counterexamples[l.judged]
			if c.in.holds(l, c.before) {
				l.before.set(l.judged)
			}
			if c.in.holds(l, c.after) {
				l.after.set(l.judged)
			}
		}
	}
}

// refuting returns the stored counterexamples that apply to some lemmas.
func (f *inference) refuting(lemmas []*lemma) (all []int) {
	f.judge(lemmas)
	for first := 0; first < len(f.counterexamples); first += 64 {
		before, after := ^uint64(0), ^uint64(0)
		for _, l := range lemmas {
			before, after = before&l.before[first/64], after&l.after[first/64]
		}
		for _, i := range (row{before}).members() {
			if first+i < len(f.counterexamples) && (after>>i&1 == 0 || f.counterexamples[first+i].wrong) {
				all = append(all, first+i)
			}
		}
	}
	return all
}

// survivors returns the largest subset of some lemmas that no stored
// counterexample refutes (Flanagan and Leino, "Houdini", FME 2001). ok is false
// if every subset is refuted.
func (f *inference) survivors(lemmas []*lemma) (_ []*lemma, ok bool) {
	for {
		refuting := f.refuting(lemmas)
		if len(refuting) == 0 {
			return lemmas, true
		}
		for _, i := range refuting {
			if f.counterexamples[i].wrong {
				return nil, false
			}
			lemmas = slices.DeleteFunc(lemmas, func(l *lemma) bool { return !l.after.has(i) })
		}
	}
}

// minimal returns a subset of some lemmas, simplest first, that no stored
// counterexample refutes, while one refutes each of its proper subsets.
func (f *inference) minimal(lemmas []*lemma) []*lemma {
	lemmas = slices.Clone(lemmas)
	slices.SortStableFunc(lemmas, func(a, b *lemma) int { return a.cost() - b.cost() })
	for _, dropped := range slices.Backward(slices.Clone(lemmas)) {
		if i := slices.Index(lemmas, dropped); i >= 0 {
			if rest, ok := f.survivors(slices.Delete(slices.Clone(lemmas), i, i+1)); ok {
				lemmas = rest
			}
		}
	}
	return lemmas
}
