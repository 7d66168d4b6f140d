package assumed

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Tally counts runs, by proof. It has only the proofs whose code has run.
type Tally map[string]*Count

// Count counts the runs that have executed the code of one proof.
type Count struct {
	Runs int `json:"runs"`
	// Outside counts those in which a check was false.
	Outside int `json:"outside"`
	// Checked counts the runs that have evaluated each check, and Broken those in
	// which it was false.
	Checked map[Check]int `json:"checked"`
	Broken  map[Check]int `json:"broken"`
}

// of returns the count of a proof, which it creates if necessary.
func (t Tally) of(proof string) *Count {
	if t[proof] == nil {
		t[proof] = &Count{Checked: map[Check]int{}, Broken: map[Check]int{}}
	}
	return t[proof]
}

// Add adds other runs.
func (t Tally) Add(other Tally) {
	for proof, added := range other {
		sum := t.of(proof)
		sum.Runs += added.Runs
		sum.Outside += added.Outside
		for check, runs := range added.Checked {
			sum.Checked[check] += runs
		}
		for check, runs := range added.Broken {
			sum.Broken[check] += runs
		}
	}
}

// String returns an indented line for each proof, and for each check that was false.
// It speaks only of the checked assumptions: a run may break one that Table leaves
// unchecked, as the counters by name do when they evict a member.
func (t Tally) String() string {
	var text strings.Builder
	for _, proof := range slices.Sorted(maps.Keys(t)) {
		c := t[proof]
		fmt.Fprintf(&text, "  proof of %s: %d of %d runs kept those of its assumptions that are checked\n", proof, c.Runs-c.Outside, c.Runs)
		for _, check := range slices.Sorted(maps.Keys(c.Broken)) {
			fmt.Fprintf(&text, "    %d broke the assumption that %s\n", c.Broken[check], check)
		}
	}
	return text.String()
}
