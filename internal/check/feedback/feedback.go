// Package feedback makes the states of a run look like code coverage to Go's
// fuzzer, which keeps an input only if it takes a new branch.
//
// The package has 4,096 branches that do nothing. Each feature of a run, such as an
// abstract state, takes the branch that its hash selects. Features that share a
// branch hide each other, so a target should have at most a few thousand.
package feedback

import "slices"

const branches = 4096

// Run reports the features of one execution. The zero value is ready to use.
type Run struct{ taken [branches]bool }

// Report takes the branch of a feature. It does so once in a run, because the
// fuzzer also counts how often a branch is taken.
func (r *Run) Report(feature uint64) {
	n := Combine(feature, 0) % branches
	if !r.taken[n] {
		r.taken[n] = true
		switches[n/16](n % 16)
	}
}

// Combine returns a hash of two numbers, which is the same in every process.
func Combine(hash, n uint64) uint64 {
	const golden = 0x9e3779b97f4a7c15
	hash = ((hash+1)*golden ^ n) * golden
	return hash ^ hash>>32
}

// Text returns a hash of a string, which is the same in every process.
func Text(s string) (hash uint64) {
	for i := range len(s) {
		hash = Combine(hash, uint64(s[i]))
	}
	return hash
}

// switches has 256 copies of branch. The compiler makes one, with its own coverage
// counters, for each array type.
var switches = slices.Concat(copies64[[1]byte](), copies64[[2]byte](), copies64[[3]byte](), copies64[[4]byte]())

func copies64[T any]() []func(uint64) {
	return slices.Concat(copies16[[1]T](), copies16[[2]T](), copies16[[3]T](), copies16[[4]T]())
}

func copies16[T any]() []func(uint64) {
	return slices.Concat(copies4[[1]T](), copies4[[2]T](), copies4[[3]T](), copies4[[4]T]())
}

func copies4[T any]() []func(uint64) {
	return []func(uint64){branch[[1]T], branch[[2]T], branch[[3]T], branch[[4]T]}
}

//go:noinline
func branch[_ any](n uint64) {
	switch n {
	case 0:
	case 1:
	case 2:
	case 3:
	case 4:
	case 5:
	case 6:
	case 7:
	case 8:
	case 9:
	case 10:
	case 11:
	case 12:
	case 13:
	case 14:
	case 15:
	}
}
