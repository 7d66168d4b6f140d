package main

import (
	"fmt"
	"path"
	"regexp"
	"strings"
)

// shortFuzzInputs has the length of a short check, in inputs, for the targets
// whose seeds alone can take all of its seconds.
var shortFuzzInputs = map[string]int{"FuzzSteps": 1000, "FuzzNodes": 100}

// fuzzTargets runs each fuzz target. Go's fuzzer takes no seed: it saves a
// failing input under testdata, and the output says how to rerun it.
func (c *catalog) fuzzTargets() (all []check) {
	for _, t := range c.targets {
		one := check{name: "fuzz/" + path.Join(t.dir, t.name), expect: "now fuzzing with", inputs: []input{tests(t.dir)}, interpret: fuzzVerdict}
		seconds := 120 / c.shorten(30)
		if strings.HasSuffix(t.name, "AgainstTLC") { // each input takes seconds
			one.needs, seconds = []string{needsTLC}, 10*seconds
		}
		length := fmt.Sprint(seconds, "s")
		one.longer = fmt.Sprintf("FUZZTIME=%ds", 10*seconds) // on a slow machine, the seeds can take all the time
		if inputs, counted := shortFuzzInputs[t.name]; counted && !c.full {
			length = fmt.Sprint(inputs, "x")
		}
		tags := ""
		if path.Dir(t.dir) == "fuzz" && t.name == "FuzzSteps" {
			tags = " -tags core"
		}
		// The corpus that Go keeps of earlier runs could take all the time.
		one.command = fmt.Sprintf(`go test -C %s -run '^$' -fuzz '^%s$' -fuzztime "${FUZZTIME:-%s}" -timeout 0 -test.fuzzcachedir "$(mktemp -d -p "${SCRATCH:-/tmp}")"`, t.dir+tags, t.name, length)
		all = append(all, one)
	}
	return all
}

// fuzzDeadline is how Go's fuzzer sometimes reports that -fuzztime is over,
// without any failing input: go.dev/issue/75804, fixed in Go 1.27.
var fuzzDeadline = regexp.MustCompile(`\n--- FAIL: Fuzz\w+ \([\d.]+s\)\n +context deadline exceeded\nFAIL\n`)

func fuzzVerdict(c *check, output []byte, err error) (outcome, string) {
	if fuzzDeadline.Match(output) {
		err = nil
	}
	return plainVerdict(c, output, err)
}
