package main

import "fmt"

// tally counts the bugs of a run.
type tally struct {
	bugs int
	// untuned counts the finds among the fresh bugs to which no target was
	// adapted. Only these say how likely the fuzzer is to find a new bug.
	untuned int
	// tuned counts all other finds.
	tuned int
}

// add counts a bug that has the given label in bugs.txt.
func (t *tally) add(label string, found bool) {
	t.bugs++
	if !found {
		return
	}
	if label == "fresh" {
		t.untuned++
		return
	}
	t.tuned++
}

func (t *tally) String() string {
	const text = "The fuzzer found %d of %d injected bugs without having been tuned on them.\n" +
		"It found %d more, which do not count, because they have served to improve the targets."
	return fmt.Sprintf(text, t.untuned, t.bugs, t.tuned)
}
