package steps

import "flag"

// startingInputs covers the seeds and the saved inputs, which Go's fuzzer runs first.
const startingInputs = 512

// Reader turns the bytes that a fuzz target gets into inputs. The zero value is ready
// to use.
type Reader struct{ read int }

// Inputs returns the inputs that data stands for. A saved file does not say whether
// it has failed with [Decode] or with [Scramble], so both must run. After the saved
// files, a worker of the fuzzer searches with Scramble alone.
func (r *Reader) Inputs(data []byte) []Input {
	r.read++
	if r.read > startingInputs && isWorker() {
		return []Input{Scramble(data)}
	}
	return []Input{Decode(data), Scramble(data)}
}

func isWorker() bool {
	f := flag.Lookup("test.fuzzworker")
	return f != nil && f.Value.String() == "true"
}
