// Package fuzztest connects an explore.System to go test -fuzz, for protocol
// authors. [Steps] is the usual way:
//
//	func FuzzSteps(f *testing.F) {
//		fuzztest.Steps(f, fuzztest.Target{System: newSystem})
//	}
//
// Its input chooses the system, and then steps such as "isolate the leader";
// [docs/check/fuzzing.md] describes them.
//
// [Fuzz] works on single events instead, and can check them against a spec.
// Each byte of the input selects one of the enabled events, or two bytes if
// there are more than 256; see [Run]. Steps are checked as in package
// rapidtest. [Encode] converts a run to bytes, so that saved schedules can seed
// the corpus.
//
// [docs/check/fuzzing.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/fuzzing.md
package fuzztest
