//go:build proof

package generated

import (
	"slices"
	"sort"

	"github.com/tenet-go/tenet/internal/proof"
)

func spins(n int) bool {
	for n == 5 {
	}
	return n == 0
}

// fails: a loop that may not end
// false for: searchStops([]int{0, 5})
//
//proof:theorem
func searchStops(s []int) {
	_ = slices.ContainsFunc(s, spins)
	proof.Assert("the second element is not 5", len(s) < 2 || s[1] != 5)
}

// fails: a loop that may not end
// false for: bisectionSkips(6)
//
//proof:theorem
func bisectionSkips(n uint8) {
	_ = sort.Search(int(n), func(i int) bool { return spins(i) || true })
	proof.Assert("there is no index 5", n <= 5)
}

func waits(n int) bool { return spins(n) }

//proof:contract waits
func waitsContract(n int) {
	waits(n)
	proof.Assert("it does not return for 5", n != 5)
}

// fails: a call of waits, which may not return
// false for: searchUsesContract([]int{0, 5})
//
//proof:theorem
func searchUsesContract(s []int) {
	_ = slices.IndexFunc(s, waits)
	proof.Assert("the second element is not 5", len(s) < 2 || s[1] != 5)
}

// fails: a loop that may not end
// false for: quantifierStops(6)
//
//proof:theorem
func quantifierStops(n int) {
	if n == 6 {
		proof.Assert("anything", !proof.Exists(0, 6, spins))
	}
}

// An invariant that does not return would hold after every step, and exclude the
// state before the next one.
//
// fails: a loop that may not end
//
//proof:theorem
func hypothesisSpins(n int) {
	proof.Given(func() { spins(n) })
	proof.Assert("not 5", n != 5)
}

func repeat(n int) {
	for range n {
	}
}

//proof:loop repeat 1
func endlessInvariant(n int) { spins(n) }

// fails: a loop that may not end
// false for: invariantSpins(5)
//
//proof:theorem
func invariantSpins(n int) {
	repeat(n)
	proof.Assert("not 5", n != 5)
}

func idle(int) {}

// fails: a loop that may not end
//
//proof:contract idle
func endlessContract(n int) {
	idle(n)
	spins(n)
}

// fails: a loop that may not end
// false for: contractSpins(5)
//
//proof:theorem
func contractSpins(n int) {
	idle(n)
	proof.Assert("not 5", n != 5)
}

//proof:theorem
func loopsThatRunOrEnd(s []int, n int) {
	_ = slices.ContainsFunc(s, func(n int) bool {
		for range n {
		}
		return true
	})
	spins(n)
	proof.Assert("the loop has ended", n != 5)
}
