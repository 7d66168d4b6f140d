package eval

import (
	"math/rand/v2"
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
)

var _ = register("Randomization", map[string]native{
	"RandomSubset":           {chance: true, call: randomSubset},
	"RandomSetOfSubsets":     {chance: true, call: randomSetOfSubsets},
	"TestRandomSetOfSubsets": {chance: true, call: testRandomSetOfSubsets},
})

// maxDrawn is the greatest size of a set whose elements are enumerated in order
// to draw from them.
const maxDrawn = 100_000_000

// maxRedrawn is the greatest number of distinct elements that are drawn from a
// large set by rejecting repetitions. A large set has over twice as many.
const maxRedrawn = 1 << 19

// drawer returns a function that draws from a large set without enumerating it,
// if the form of the set allows this.
func (c *call) drawer(set datum.Datum) (func() datum.Datum, bool) {
	if !set.IsSet() || !datum.IsLarge(set) {
		return nil, false
	}
	return datum.Drawer(set, c.evaluator.random())
}

// sizeToDraw returns the number of elements of a set from which elements are
// drawn.
func sizeToDraw(i int, operator string, set datum.Datum) int64 {
	n, _ := datum.Cardinality(setArgument(i, operator, set))
	if n > maxDrawn {
		refuseLimit("%s draws from sets of at most %d elements, and the set %s has more", operator, maxDrawn, set)
	}
	return n
}

func randomElement(c *call) datum.Datum {
	set := c.arg(0)
	if low, high, ok := datum.Bounds(set); ok && low <= high {
		return datum.Int(low + int64(c.evaluator.random().Uint64N(uint64(high-low)+1)))
	}
	if draw, ok := c.drawer(set); ok {
		return draw()
	}
	n := sizeToDraw(0, "RandomElement", set)
	if n == 0 {
		refuse("the argument of RandomElement should be a set with elements, but it is {}")
	}
	return elementAt(set, c.evaluator.random().Int64N(n))
}

// elementAt returns the element of a set at a position.
func elementAt(set datum.Datum, number int64) (element datum.Datum) {
	datum.EachInOrder(set, func(x datum.Datum) bool {
		element = x
		number--
		return number >= 0
	})
	return element
}

// randomSubset returns k random elements of a set, or all if it has fewer.
func randomSubset(c *call) datum.Datum {
	k, set := naturalArgument(0, "RandomSubset", c.arg(0)), c.arg(1)
	if draw, ok := c.drawer(set); ok && k <= maxRedrawn {
		var drawn []datum.Datum
		for seen := map[uint64]bool{}; int64(len(drawn)) < k; {
			c.evaluator.grow(c.at)
			if x := draw(); !seen[x.Hash()] {
				seen[x.Hash()], drawn = true, append(drawn, x)
			}
		}
		return datum.Set(drawn)
	}
	n := sizeToDraw(1, "RandomSubset", set)
	k = min(k, n) // as in TLC, on which public smoke tests rely
	datum.NeedElements(k)
	numbers := drawNumbers(c.evaluator.random(), k, n)
	drawn := make([]datum.Datum, 0, k)
	number := int64(0)
	datum.EachInOrder(set, func(x datum.Datum) bool {
		c.evaluator.grow(c.at)
		if len(drawn) < len(numbers) && numbers[len(drawn)] == number {
			drawn = append(drawn, x)
		}
		number++
		return len(drawn) < len(numbers)
	})
	return datum.Set(drawn)
}

// drawNumbers draws k different numbers below n (Floyd's algorithm), and sorts
// them.
func drawNumbers(random *rand.Rand, k, n int64) []int64 {
	chosen := make(map[int64]bool, k)
	for top := n - k; top < n; top++ {
		number := random.Int64N(top + 1)
		if chosen[number] {
			number = top
		}
		chosen[number] = true
	}
	numbers := make([]int64, 0, k)
	for number := range chosen {
		numbers = append(numbers, number)
	}
	slices.Sort(numbers)
	return numbers
}

func randomSetOfSubsets(c *call) datum.Datum {
	return c.drawSubsets("RandomSetOfSubsets")
}

// drawSubsets draws k subsets of S. Each subset contains each element of S with
// the probability n/|S|. Equal subsets count as one in the result.
func (c *call) drawSubsets(operator string) datum.Datum {
	k, n, set := naturalArgument(0, operator, c.arg(0)), naturalArgument(1, operator, c.arg(1)), c.arg(2)
	size := sizeToDraw(2, operator, set)
	if n > size {
		refuse("the second argument of %s is %d, and the set has only %d elements", operator, n, size)
	}
	elems, random := datum.Elements(set), c.evaluator.random()
	var subsets datum.Collector
	for range k {
		var subset []datum.Datum
		for _, x := range elems {
			if random.Int64N(size) < n {
				subset = append(subset, x)
			}
		}
		subsets.Add(datum.Set(subset))
	}
	return datum.Set(subsets.Elements())
}

func testRandomSetOfSubsets(c *call) datum.Datum {
	sizes := make([]datum.Datum, 5)
	for i := range sizes {
		sizes[i] = cardinality(c.drawSubsets("TestRandomSetOfSubsets"))
	}
	return datum.Tuple(sizes)
}
