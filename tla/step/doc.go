// Package step validates the steps of a Go program against a TLA+ specification,
// for protocol authors. An action allows a step if its formula is true of the two
// states.
//
// A [Stepper] is an [github.com/tenet-go/tenet/explore.Spec], as a
// [github.com/tenet-go/tenet/tla/graph.Graph] is. The graph knows which states
// and steps the specification reaches, but it must be made first, and this is
// possible only for small models. A stepper checks each pair of states by
// itself, and does not check that the specification reaches them. This is
// enough for a run that begins in an initial state and continues with steps of
// the specification, because the specification reaches all states of such a
// run. A stepper also says why a step does not belong to an action: see
// [Error].
//
// Constraints of the model are not part of its actions. A stepper accepts steps
// that violate them. A graph does not have these steps.
package step
