//go:build proof

package generated

import "github.com/tenet-go/tenet/internal/proof"

func left(int)  {}
func right(int) {}

// fails: circular reasoning: rightContract uses leftContract, which uses rightContract
// false for: leftContract(1)
//
//proof:contract left
func leftContract(n int) {
	left(n)
	if n == 1 {
		right(2)
	}
	proof.Assert("left never returns for 1", n != 1)
}

// fails: circular reasoning
// false for: rightContract(2)
//
//proof:contract right
func rightContract(n int) {
	right(n)
	if n == 2 {
		left(1)
	}
	proof.Assert("right never returns for 2", n != 2)
}

// No single proof of these three meets its own function again: the cycle passes
// through the bodies of two functions. The last proof closes it.

func first(int)    {}
func second(n int) { third(n) }
func third(n int)  { first(n) }

//proof:contract first
func firstContract(n int) {
	first(n)
	second(n)
	proof.Assert("first never returns for 1", n != 1)
}

//proof:contract second
func secondContract(n int) {
	second(n)
	proof.Assert("second never returns for 1", n != 1)
}

// fails: circular reasoning: thirdContract uses firstContract, which uses secondContract, which uses thirdContract
// false for: thirdContract(1)
//
//proof:contract third
func thirdContract(n int) {
	third(n)
	proof.Assert("third never returns for 1", n != 1)
}

func nothing(int) {}

// fails: circular reasoning
// false for: nothingContract(1)
//
//proof:contract nothing
func nothingContract(n int) {
	nothing(n)
	if n == 1 {
		notTwo(2)
	}
	proof.Assert("nothing never returns for 1", n != 1)
}

// fails: circular reasoning
// false for: notTwo(2)
//
//proof:lemma
func notTwo(n int) {
	if n == 2 {
		nothing(1)
	}
	proof.Assert("not two", n != 2)
}
