package proof

import "reflect"

// Disjoint reports whether a and b share no element. To include the spare
// capacity of a, pass a[:cap(a)].
func Disjoint[S ~[]E, T ~[]F, E, F any](a S, b T) bool {
	sizeA, sizeB := reflect.TypeFor[E]().Size(), reflect.TypeFor[F]().Size()
	x, y := reflect.ValueOf(a).Pointer(), reflect.ValueOf(b).Pointer()
	return len(a) == 0 || len(b) == 0 || x+uintptr(len(a))*sizeA <= y || y+uintptr(len(b))*sizeB <= x
}

// Same reports whether a and b have the same length and capacity, and unless
// that is 0, the same memory.
func Same[S ~[]E, E any](a, b S) bool {
	return len(a) == len(b) && cap(a) == cap(b) && (cap(a) == 0 || &a[:1][0] == &b[:1][0])
}

// The rest of this file is for contracts and loop invariants, which only the
// verifier executes.

// Moment is the state of the memory and of the rules at some time.
type Moment int

// Now returns the present.
func Now() Moment { return 0 }

// Entry returns the moment before the first iteration of the loop whose
// invariant calls it.
func Entry() Moment { panic(symbolicOnly) }

// At returns what read returned at a moment. The variables that read captures
// have their present values; what they point to is as it was then.
func At[T any](then Moment, read func() T) T { panic(symbolicOnly) }

// Fresh reports whether the memory of s was allocated after a moment, or s has
// no capacity.
func Fresh[S ~[]E, E any](since Moment, s S) bool { panic(symbolicOnly) }

// Modifies lists what the function of a contract may write, besides memory that
// it allocates: the targets of pointers, and slices up to their capacity.
func Modifies(places ...any) { panic(symbolicOnly) }

// ModifiesAll is like Modifies, for all objects of some types: each argument is a
// pointer, a slice or a map, of which only the type counts.
func ModifiesAll(examples ...any) { panic(symbolicOnly) }

// ModifiesFields is like ModifiesAll, for some fields of all objects: each argument
// is the address of a field, in any object of its type.
func ModifiesFields(examples ...any) { panic(symbolicOnly) }

// BeforeSort returns the index that element i had before the latest call of
// slices.Sort.
func BeforeSort(i int) int { panic(symbolicOnly) }

const symbolicOnly = "proof: only the verifier can execute this function"
