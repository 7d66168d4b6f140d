package check

import (
	"fmt"
	"math/bits"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// fingerprinter maps states to fingerprints. States that the model considers
// the same have the same fingerprint. Only one goroutine at a time may use it.
type fingerprinter struct {
	spec *Spec
	// For symmetry: the hashes of the values of the least permuted state so
	// far, and of the permuted state that is compared with it.
	least, hashes []uint64
	// permuted maps the hash of a value to the hashes that the value has under
	// each permutation. 0 stands for a hash that is not computed yet.
	permuted           map[uint64][]uint64
	known              [][]uint64 // the entries of permuted for the values of the current state
	symmetric, viewing bool

	// For after: what the variables of the state before add to its sum.
	terms []uint64
	sum   uint64
	// changed are the variables that the last state given to after has changed.
	changed   eval.Variables
	differing eval.Variables // those among them whose new value is another one
	keys      []uint64       // an odd number for each variable
}

// maxPermuted is the number of values for which a fingerprinter remembers the
// hashes under all permutations, and maxPermutedHashes the number of these hashes.
const (
	maxPermuted       = 1 << 14
	maxPermutedHashes = 1 << 23
)

func newFingerprinter(spec *Spec) *fingerprinter {
	f := &fingerprinter{spec: spec, symmetric: len(spec.Symmetry) > 0, viewing: spec.View != nil}
	f.terms, f.keys = make([]uint64, len(spec.Variables)), make([]uint64, len(spec.Variables))
	for i := range f.keys {
		f.keys[i] = finish(seed*uint64(i+1)) | 1
	}
	if f.symmetric {
		n := len(spec.Variables)
		f.least, f.hashes = make([]uint64, n), make([]uint64, n)
		f.permuted, f.known = map[uint64][]uint64{}, make([][]uint64, n)
	}
	return f
}

// of returns the fingerprint of s. It uses the evaluator for the view. It
// returns an error if the fingerprint needs the elements of a set that is too
// large to be enumerated.
func (f *fingerprinter) of(s eval.State, e Evaluator) (fp uint64, err error) {
	defer recovered(&err)
	if !f.symmetric && !f.viewing {
		sum := seed
		for i := range s {
			sum += f.term(i, s[i].Hash())
		}
		return finish(sum), nil
	}
	if f.symmetric {
		least := f.canonical(s)
		if f.viewing {
			s = permuted(s, least)
		}
	}
	if f.viewing {
		view, err := e.Value(f.spec.View, s, nil)
		if err != nil {
			return 0, err
		}
		return finish(mix(seed, view.Hash())), nil
	}
	h := seed
	for _, v := range f.least {
		h = mix(h, v)
	}
	return finish(h), nil
}

// inVariable adds to the error of a fingerprint the variable that has no hash.
func (s *Spec) inVariable(t eval.State, err error) error {
	for i, v := range t {
		if _, known := hashed(v); !known {
			return fmt.Errorf("variable %s: %w", s.Variables[i], err)
		}
	}
	return err
}

// term returns what the hash of a variable's value adds to the sum of a state.
// The fingerprint of a successor is computed from the sum of the state before
// it, and from the variables that have changed.
func (f *fingerprinter) term(variable int, hash uint64) uint64 {
	high, low := bits.Mul64(hash^seed, f.keys[variable])
	return high ^ low
}

// additive reports whether a fingerprint is made of the hashes of the variables
// alone, so that before and after can be used.
func (f *fingerprinter) additive() bool { return !f.symmetric && !f.viewing }

// before prepares for the successors of s.
func (f *fingerprinter) before(s eval.State) {
	f.sum = seed
	for i := range s {
		f.terms[i] = f.term(i, s[i].Hash())
		f.sum += f.terms[i]
	}
}

// after returns the fingerprint of a successor of the state that was given to
// before. The model has no view and no symmetry.
func (f *fingerprinter) after(x *eval.Successor) (fp uint64, err error) {
	defer recovered(&err)
	sum := f.sum
	f.changed, f.differing = 0, 0
	for i, term := range f.terms {
		if x.Changed(i) {
			f.changed = f.changed.With(i)
			difference := f.term(i, x.Hash(i)) - term
			if difference != 0 {
				f.differing = f.differing.With(i)
			}
			sum += difference
		}
	}
	return finish(sum), nil
}

// recovered turns a panic of package datum into an error.
func recovered(err *error) {
	switch reason := recover().(type) {
	case nil:
	case *datum.Error:
		*err = reason
	default:
		panic(reason)
	}
}

// canonical finds the permuted state of s whose hashes come first in lexical
// order, and returns the permutation that leads to it; nil is the identity. The
// result is the same state for all permutations of s, because the permutations
// are a group.
func (f *fingerprinter) canonical(s eval.State) *datum.Permutation {
	if len(f.permuted) > min(maxPermuted, maxPermutedHashes/len(f.spec.Symmetry)) {
		clear(f.permuted)
	}
	for i := range s {
		f.least[i] = s[i].Hash()
		f.known[i] = f.permutedHashes(f.least[i])
	}
	var least *datum.Permutation
	for i, p := range f.spec.Symmetry {
		if f.precedes(s, i) {
			least = p
			f.least, f.hashes = f.hashes, f.least
		}
	}
	return least
}

// precedes computes the hashes of s under a permutation, and reports whether
// they come before f.least. If they do not, it stops early.
func (f *fingerprinter) precedes(s eval.State, permutation int) bool {
	less := false
	for i := range s {
		h := f.known[i][permutation]
		if h == 0 {
			h = datum.Permute(s[i], f.spec.Symmetry[permutation]).Hash()
			f.known[i][permutation] = h
		}
		if !less {
			if h > f.least[i] {
				return false
			}
			less = h < f.least[i]
		}
		f.hashes[i] = h
	}
	return less
}

// permutedHashes returns the hashes of a value under the permutations. Those
// that are not known yet are 0.
func (f *fingerprinter) permutedHashes(own uint64) []uint64 {
	hashes, ok := f.permuted[own]
	if !ok {
		hashes = make([]uint64, len(f.spec.Symmetry))
		f.permuted[own] = hashes
	}
	return hashes
}

// permuted returns a state with its model values permuted; nil is the identity.
func permuted(s eval.State, p *datum.Permutation) eval.State {
	if p == nil {
		return s
	}
	t := make(eval.State, len(s))
	for i := range s {
		t[i] = datum.Permute(s[i], p)
	}
	return t
}

// The constants are odd and have no pattern. mix is a bijection in each
// argument, so it adds no collisions to those of the hashes.
const seed = uint64(0x9e3779b97f4a7c15)

func mix(h, v uint64) uint64 { return (bits.RotateLeft64(h, 25) ^ v) * 0xd6e8feb86659fd93 }

func finish(h uint64) uint64 {
	h ^= h >> 32
	h *= 0x94d049bb133111eb
	return h ^ h>>29
}
