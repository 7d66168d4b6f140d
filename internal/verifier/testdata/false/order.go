//go:build proof

package generated

import "github.com/tenet-go/tenet/internal/proof"

type ticket struct{ next int }

func (t *ticket) draw() bool { t.next = 2; return true }

// fails: the call of draw may change an operand
// false for: operandOrder()
//
//proof:theorem
func operandOrder() {
	t := &ticket{next: 1}
	mine, _ := t.next, t.draw()
	proof.Assert("the operand is read before the call", mine == 1)
}

type list struct{ items []int }

func (l *list) grow() int { l.items = make([]int, 2); return 7 }

// fails: the call of grow may change an operand
// false for: targetOrder()
//
//proof:theorem
func targetOrder() {
	l := &list{items: make([]int, 1)}
	l.items[0] = l.grow()
	proof.Assert("the old memory is written", l.items[0] == 0)
}

// fails: the call of copy may change an operand
// false for: orderOfBuiltin()
//
//proof:theorem
func orderOfBuiltin() {
	s := []int{1, 2}
	first, _ := s[0], copy(s, s[1:])
	proof.Assert("the element is read before the copy", first == 1)
}

func (t ticket) number(bool) int { return t.next }

// fails: the call of draw may change an operand
// false for: orderOfReceiver()
//
//proof:theorem
func orderOfReceiver() {
	t := &ticket{next: 1}
	proof.Assert("the receiver is copied before the call", t.number(t.draw()) == 1)
}

func numberOf[T any](t *ticket) int { return t.number(t.draw()) }

// fails: the call of draw may change an operand
// false for: orderInGenericCode()
//
//proof:theorem
func orderInGenericCode() {
	proof.Assert("the receiver is copied before the call", numberOf[int](&ticket{next: 1}) == 1)
}

func drawTimes(t *ticket, n int) bool {
	for range n {
		t.draw()
	}
	return true
}

// fails: the call of drawTimes may change an operand
// false for: orderAroundLoop(1)
//
//proof:theorem
func orderAroundLoop(n int) {
	t := &ticket{next: 1}
	mine, _ := t.next, drawTimes(t, n)
	proof.Assert("the operand is read before the call", mine == 1)
}

type desk struct{ *ticket }

// fails: may change an operand
// false for: orderOfEmbeddedPointer(true)
//
//proof:theorem
func orderOfEmbeddedPointer(replace bool) {
	d := &desk{&ticket{next: 1}}
	swap := func() bool { d.ticket = &ticket{next: 2}; return true }
	mine, _ := d.next, replace && swap()
	proof.Assert("the embedded pointer is read before the call", mine == 1)
}

// The compiler reads the operand after the call too, but Go does not promise it.
//
// fails: the call of draw may change an operand
//
//proof:theorem
func operandAfterCall() {
	t := &ticket{next: 1}
	_, mine := t.draw(), t.next
	proof.Assert("the operand is read after the call", mine == 2)
}

func same(n int) int { return n }

func (t *ticket) drawn() *ticket { t.next++; return t }

//proof:theorem
func ordersThatGoSpecifies(other *ticket) {
	t := &ticket{next: 1}
	argument, _ := same(t.next), t.draw()
	proof.Assert("an argument is read before its call", argument == 1)
	proof.Assert("a result is used after its call", t.drawn().next == 3)
	proof.Assert("&& orders its operands", t.next == 3 && t.draw() && t.next == 2)
	unchanged, _ := t.next, t.draw()
	proof.Assert("the order does not matter for the same value", unchanged == 2)
	if other != nil {
		_, _ = other.next, t.drawn()
	}
}
