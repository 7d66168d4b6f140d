package proof

import "github.com/tenet-go/tenet/machine"

// The frame conditions of a Kind. Compiled code does not check them.
//
// A machine or a storage may write an object in three cases: it has just
// allocated it, no value of anyone else can lead to an object of that type, or
// the object is in its region. A region begins empty and gains only new memory,
// and nothing that its owner hands out refers to it. So a transition changes
// nothing that another node, the host or the Protocol can see.

// Own adds a slice, up to its capacity, to the region that Kind.MachineMemory or
// Kind.StorageMemory describes.
func Own[S ~[]E, E any](s S) { panic(symbolicOnly) }

// Owned reports whether the current transition may write to a slice, up to its
// capacity. It is for loop invariants.
func Owned[S ~[]E, E any](s S) bool { panic(symbolicOnly) }

// region is the memory that a machine or a storage owns at some time.
type region int

const nowhere region = 0

func memoryOf[W any](describe func(W), n W) region {
	return collect(func() { call(describe, n) })
}

// grewFrom says that r has only the memory of an older region, and new memory.
func (r region) grewFrom(old region, then Moment) {
	Assert("a node owns only memory that it has allocated", within(r, old, then))
}

// isHiddenFrom says that a value, or what it points to, has no slice in r.
func (r region) isHiddenFrom(v any) {
	Assert("nothing else refers to the memory that a machine or a storage owns", apart(r, v))
}

// hasListsOf says that a machine has no slice of an Output, which the host reuses.
func (r region) hasListsOf(m any) {
	Assert("MachineMemory has the machine's slices of the types that an Output has", ownsLists(r, m))
}

// isNotLent says that no output refers to r.
func (r region) isNotLent(out *machine.Output, maxRecords int) {
	r.isHiddenFrom(out)
	for i := range maxRecords {
		if i < len(out.Records) {
			r.isHiddenFrom(out.Records[i])
		}
	}
	Each(0, len(out.Sends), func(i int) { r.isHiddenFrom(out.Sends[i].Message) })
	Each(0, len(out.Replies), func(i int) { r.isHiddenFrom(out.Replies[i].Result) })
	Each(0, len(out.Applies), func(i int) { r.isHiddenFrom(out.Applies[i].Command) })
}

// side says whose types a call of production code may write.
type side int

const (
	neitherSide side = iota
	machineSide      // with the Output
	storageSide
)

// permission is something that the functions of a Kind may do only at some times.
type permission int

const (
	assumptions permission = 1 << iota
	ghostWrites
)

// The verifier implements the functions below.

// collect returns the slices for which describe calls Own.
func collect(describe func()) region { return nowhere }

// within reports whether r has only memory of old, and such from after a moment.
func within(r, old region, then Moment) bool { return true }

// apart reports whether no slice of v overlaps r.
func apart(r region, v any) bool { return true }

// ownsLists reports whether r has each slice of m that could be one of an Output.
func ownsLists(r region, m any) bool { return true }

// confine calls production code, and demands of each write that it is allowed.
//
//nolint:unparam // only the verifier reads the first argument
func confine(s side, r region, body func()) { body() }

// untouched tells the verifier that the slices in some values, or in what they
// point to, have the same elements as at a moment. That follows from confine.
func untouched(then Moment, values ...any) {}

// permit calls body with a permission.
//
//nolint:unparam // only the verifier reads the first argument
func permit(p permission, body func()) { body() }

// obeying lets body apply rules, and proves the guarantee for each.
//
//nolint:unparam // only the verifier reads the first argument
func obeying(guarantee func(Step), body func()) { body() }

// carry is given a fact at a moment. It proves the fact for the present memory,
// in the state that the rules had then.
//
//nolint:unparam // only the verifier reads the first argument
func carry(then Moment, fact func()) { fact() }
