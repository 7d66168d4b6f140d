// Package fuzztest connects an explore.System to go test -fuzz, for protocol
// authors. [Fuzz] turns a system into a fuzz target:
//
//	func FuzzSchedules(f *testing.F) {
//		fuzztest.Fuzz(f, system, fuzztest.Options{})
//	}
//
// Each byte of the input selects one of the enabled events, or two bytes if
// there are more than 256; see [Run]. Steps are checked as in package
// rapidtest. [Encode] converts a run to bytes, so that saved schedules can seed
// the corpus.
package fuzztest
