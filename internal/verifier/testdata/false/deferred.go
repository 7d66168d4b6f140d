//go:build proof

package generated

import (
	"slices"

	"github.com/tenet-go/tenet/internal/proof"
)

func assign(p *int, n int) { *p = n }

// assignsLate leaves 1 in p, unless it returns early.
func assignsLate(p *int, early bool) {
	if early {
		return
	}
	n := 1
	defer assign(p, n)
	defer assign(p, 2)
	n = 3
	*p = n
}

//proof:theorem
func deferredCallsRunInReverse(early bool) {
	p := new(int)
	assignsLate(p, early)
	proof.Assert("the first defer runs last, with its old argument", early && *p == 0 || !early && *p == 1)
}

// fails: the body has the last word (refuted)
// false for: deferredCallIsSkipped()
//
//proof:theorem
func deferredCallIsSkipped() {
	p := new(int)
	assignsLate(p, false)
	proof.Assert("the body has the last word", *p == 3)
}

// fails: a return that may or may not follow a defer
// false for: conditionalDefer(true)
//
//proof:theorem
func conditionalDefer(late bool) {
	p := new(int)
	func() {
		if late {
			defer assign(p, 1)
		}
	}()
	proof.Assert("nothing is assigned", *p == 0)
}

// fails: a defer in a loop
// false for: repeatedDefer()
//
//proof:theorem
func repeatedDefer() {
	calls := 0
	func() {
		for i := 0; ; i++ {
			defer func() { calls++ }()
			if i > 0 {
				return
			}
		}
	}()
	proof.Assert("there is one call", calls == 1)
}

func waitsLate(n int) bool {
	defer spins(n)
	return n == 0
}

//proof:contract waitsLate
func waitsLateContract(n int) {
	waitsLate(n)
	proof.Assert("it does not return for 5", n != 5)
}

// fails: a call of waitsLate, which may not return
// false for: searchUsesDeferredLoop([]int{0, 5})
//
//proof:theorem
func searchUsesDeferredLoop(s []int) {
	_ = slices.IndexFunc(s, waitsLate)
	proof.Assert("the second element is not 5", len(s) < 2 || s[1] != 5)
}

func insist(ok bool) {
	if !ok {
		panic("not ok")
	}
}

//proof:trusted insist it panics unless ok
func insists(ok bool) {
	insist(ok)
	proof.Assert("it returns only if ok", ok)
}

// survives returns 0 after a panic. On the path without one, it does not call recover.
func survives(ok bool) int {
	done := false
	defer func() {
		if !done {
			_ = recover()
		}
	}()
	insist(ok)
	done = true
	return 1
}

// fails: a function that calls recover
// false for: assumedPanicIsRecovered(false)
//
//proof:theorem
func assumedPanicIsRecovered(ok bool) {
	proof.Assert("the function reaches its end", survives(ok) == 1)
}
