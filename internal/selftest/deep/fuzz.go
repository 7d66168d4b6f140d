package main

import (
	"fmt"
	"path"
	"strings"
)

// shortFuzzInputs has the length of a short check, in inputs, for the targets
// whose seeds alone can take all of its seconds.
var shortFuzzInputs = map[string]int{
	"FuzzNodes": 100,
	"FuzzSteps": 1000, "FuzzProtocols": 1000,
	"FuzzRaft": 1000, "FuzzPaxos": 1000, "FuzzMultiPaxos": 1000, "FuzzTwoPhaseCommit": 1000,
	"FuzzLock": 1000, "FuzzKV": 1000, "FuzzCounter": 1000, "FuzzDetector": 1000,
}

// failingTarget is no search: it has a wrong protocol, and a test runs it to see what it prints.
var failingTarget = target{dir: "explore/fuzztest", name: "FuzzWrongElection"}

// fuzzTargets runs each fuzz target. Go's fuzzer takes no seed: it saves a
// failing input under testdata, and the output says how to rerun it.
func (c *catalog) fuzzTargets() (all []check) {
	for _, t := range c.targets {
		if t == failingTarget {
			continue
		}
		one := check{name: "fuzz/" + path.Join(t.dir, t.name), expect: "now fuzzing with", inputs: []input{tests(t.dir)}}
		seconds := 120 / c.shorten(30)
		// Each input takes seconds. On a busy machine, a short run may compare only the seeds.
		if strings.HasSuffix(t.name, "AgainstTLC") {
			one.needs, seconds = []string{needsTLC}, 10*seconds
		}
		length := fmt.Sprint(seconds, "s")
		one.longer = fmt.Sprintf("FUZZTIME=%ds", 10*seconds) // on a slow machine, the seeds can take all the time
		if inputs, counted := shortFuzzInputs[t.name]; counted && !c.full {
			length = fmt.Sprint(inputs, "x")
		}
		one.command = fuzzCommand(t, length)
		all = append(all, one)
	}
	return all
}

// fuzzCommand does what go test -fuzz does, in two steps. Linking takes as long as
// a short run, so the targets of a package share one binary.
func fuzzCommand(t target, length string) string {
	binary := fmt.Sprintf(`"${SCRATCH:-/tmp}/%s.fuzz"`, strings.ReplaceAll(t.dir, "/", "+"))
	build := "go test -tags extended -c -fuzz . -ldflags='-s -w' -o " + binary
	// The corpus that Go keeps of earlier runs could take all the time.
	const emptyCorpus = `"$(mktemp -d -p "${SCRATCH:-/tmp}")"`
	fuzz := fmt.Sprintf(`$CPUTIME %s -test.paniconexit0 -test.run '^$' -test.fuzz '^%s$' -test.fuzztime "${FUZZTIME:-%s}" -test.fuzzcachedir %s`,
		binary, t.name, length, emptyCorpus)
	return fmt.Sprintf("(cd %s && %s && %s)", t.dir, build, fuzz)
}
