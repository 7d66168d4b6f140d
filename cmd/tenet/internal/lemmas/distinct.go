package lemmas

import (
	"context"
	"slices"
)

// probes is the number of states of each instance on which atoms are compared.
const probes = 256

// affordable returns the atoms, in order, as long as their facts fit the limits.
func affordable(atoms []*atom, instances []*instance) []*atom {
	total := 0
	return numbered(slices.DeleteFunc(atoms, func(a *atom) bool {
		most := 0
		for _, in := range instances {
			most = max(most, in.count(a))
		}
		if a.origin != equality && (most > maxFactsOfAtom || total+most > maxFacts) {
			return true
		}
		total += most
		return false
	}))
}

func numbered(atoms []*atom) []*atom {
	for i, a := range atoms {
		a.id = i
	}
	return atoms
}

// distinct drops each atom that is constant, or that equals an earlier one up to
// negation and the order of parameters. It compares them on reachable states and
// on random ones.
func distinct(ctx context.Context, atoms []*atom, instances []*instance, shapes []*shape) []*atom {
	atoms = affordable(atoms, instances)
	columns := make([][]lanes, len(instances))
	for i, in := range instances {
		in.arrange(atoms)
		columns[i] = make([]lanes, len(in.facts))
		for lane := 0; lane < probes && ctx.Err() == nil; lane++ {
			s, _ := in.mutated(shapes, in.reachable(), lane%4*3*len(shapes))
			for _, f := range in.row(s).members() {
				columns[i][f][lane>>6] |= 1 << (lane & 63)
			}
		}
	}
	seen := map[uint64]bool{}
	return numbered(slices.DeleteFunc(slices.Clone(atoms), func(a *atom) bool {
		own, varies := signature(a, identity(len(a.params)), false, instances, columns)
		if a.origin != equality && (a.unusable || !varies || seen[own]) {
			return true
		}
		for _, order := range orders(a.params) {
			for _, negated := range []bool{false, true} {
				hash, _ := signature(a, order, negated, instances, columns)
				seen[hash] = true
			}
		}
		return false
	}))
}

// signature hashes the values of an atom with its parameters in some order.
func signature(a *atom, order []int, negated bool, instances []*instance, columns [][]lanes) (hash uint64, varies bool) {
	for _, x := range a.params {
		hash = mix(hash, uint64(x.sort.id))
	}
	some, all := uint64(0), ^uint64(0)
	for i, in := range instances {
		for _, f := range in.facts[in.firsts[a.id]:][:in.count(a)] {
			for _, word := range columns[i][in.number(a, order, f.elements)][:probes/64] {
				if negated {
					word = ^word
				}
				hash, some, all = mix(hash, word), some|word, all&word
			}
		}
	}
	return hash, some != 0 && all != ^uint64(0)
}

func identity(n int) (order []int) {
	for i := range n {
		order = append(order, i)
	}
	return order
}

// orders returns the permutations of some variables that keep their sorts.
func orders(params []*variable) [][]int {
	all := [][]int{nil}
	for _, x := range params {
		var longer [][]int
		for _, order := range all {
			for i, y := range params {
				if y.sort == x.sort && !slices.Contains(order, i) {
					longer = append(longer, append(slices.Clip(order), i))
				}
			}
		}
		all = longer
	}
	return all
}
