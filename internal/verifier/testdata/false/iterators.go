//go:build proof

package generated

import "github.com/tenet-go/tenet/internal/proof"

type upTo int

func (n upTo) each(yield func(int) bool) {
	for i := range int(n) {
		if !yield(i) {
			return
		}
	}
}

// stubbornly goes on after a break, which panics.
func (n upTo) stubbornly(yield func(int) bool) {
	for i := range int(n) {
		yield(i)
	}
}

//proof:theorem
func rangeOverALoop(n upTo) {
	for i := range n.each {
		proof.Assert("each number is below the bound", 0 <= i && i < int(n))
		if i == 7 {
			return
		}
	}
}

// fails: 7 is skipped (refuted)
// false for: rangeReachesEachIteration(8)
//
//proof:theorem
func rangeReachesEachIteration(n upTo) {
	for i := range n.each {
		proof.Assert("7 is skipped", i != 7)
	}
}

// fails: an iterator stops when the body of its range has ended the loop
//
//proof:theorem
func iteratorIgnoresABreak(n upTo) {
	for range n.stubbornly {
		break
	}
}
