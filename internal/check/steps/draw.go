package steps

import (
	"crypto/sha256"
	"math/rand/v2"
	"slices"
)

// Scramble returns the random input whose seed is data.
//
// Go's fuzzer tries many small changes of one input, and with [Decode] most of them
// repeat much of the same run. In a minute, that finds no more bugs than unrelated
// runs: see bench/fuzz.
func Scramble(data []byte) Input { return Draw(rand.New(rand.NewChaCha8(sha256.Sum256(data)))) }

// Draw returns a random input with steps of all kinds. Users save seeds as regression
// tests, so a change here takes away their meaning.
func Draw(r *rand.Rand) Input {
	in := Input{Choices: r.Uint64()}
	if r.IntN(3) > 0 {
		in.Lost = uint8(r.Uint32())
	}
	add := func(kind Kind) {
		in.Steps = append(in.Steps, Step{Kind: kind, Node: r.IntN(Nodes), Variant: r.IntN(Variants)})
	}

	// This step comes first, because some protocols decide only once.
	if r.IntN(3) > 0 {
		add(SlowDown)
	}
	favored := drawFavorites(r)
	for length := 12 + r.IntN(MaxSteps-12); len(in.Steps) < length; {
		if r.IntN(4) == 0 {
			add(KindOf(r.IntN(AllCodes)))
		} else {
			add(favored[r.IntN(len(favored))])
		}
	}
	// A real cluster is idle most of the time, so a fault often finds it so.
	if r.IntN(3) == 0 {
		add(Wait)
	}
	return in
}

// drawFavorites is like favorites, for all kinds.
func drawFavorites(r *rand.Rand) (favored []Kind) {
	for range 2 + r.IntN(5) {
		kind := KindOf(r.IntN(AllCodes))
		favored = append(favored, slices.Repeat([]Kind{kind}, kinds[kind].weight)...)
	}
	return favored
}
