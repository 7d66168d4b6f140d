// Package tla is a TLA+ model checker in Go, for protocol authors. It also
// checks the steps and recorded traces of Go programs against a specification.
// It needs no Java.
//
//	model, err := tla.Load(os.DirFS("spec"), "twopc/MCOneTransaction.cfg", tla.WithLibrary("abstract"))
//	result, err := model.Check(ctx, check.Options{})
//	err = check.Report(os.Stdout, result)
//
// A model is a TLC configuration file and its specification. [Model.Check]
// explores all states, and [Model.Simulate] takes random walks. [Model.Stepper]
// checks whether a pair of states is a step of an action, and [Model.CheckTrace]
// validates a recorded trace. Go programs describe their states with package
// [github.com/tenet-go/tenet/tla/value].
//
// States are compared by 64-bit fingerprints. An unsupported construct causes
// an error that names the construct. TLC is the reference implementation, and
// package [github.com/tenet-go/tenet/tla/tlc] runs it. [docs/check/tla.md] is
// the guide, and [docs/reference/tla-engine.md] lists the supported features and
// the differences from TLC.
//
// [docs/check/tla.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/tla.md
// [docs/reference/tla-engine.md]: https://github.com/tenet-go/tenet/blob/main/docs/reference/tla-engine.md
package tla
