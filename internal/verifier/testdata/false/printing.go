//go:build proof

package generated

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/proof"
)

type ids []int

func (s ids) String() string { slices.Sort(s); return "ids" }

// fails: Errorf may call methods of an operand of type generated.ids
// false for: printing()
//
//proof:theorem
func printing() {
	s := ids{2, 1}
	_ = fmt.Errorf("%v", s)
	proof.Assert("printing changes nothing", s[0] == 2)
}

type tally struct{ n int }

func (t *tally) Format(fmt.State, rune) { t.count() }

func (t *tally) count() { t.n++ }

// fails: count may have effects
// false for: printingOfPart()
//
//proof:theorem
func printingOfPart() {
	t := &tally{}
	_ = fmt.Sprintf("%T %d", t, struct{ Parts []*tally }{[]*tally{t}})
	proof.Assert("printing changes nothing", t.n == 0)
}

type wrapped struct{ inner []int }

func (w wrapped) Error() string { return fmt.Sprint(ids(w.inner)) }

// fails: Sprint may call methods of an operand of type generated.wrapped
// false for: printingInMethod()
//
//proof:theorem
func printingInMethod() {
	s := []int{2, 1}
	_ = fmt.Sprint(wrapped{s})
	proof.Assert("printing changes nothing", s[0] == 2)
}

// fails: Sprint may call methods of an operand
// false for: s := ids{2, 1}; printingOfUnknownType(s, s)
//
//proof:theorem
func printingOfUnknownType(operand fmt.Stringer, s []int) {
	if len(s) > 0 {
		first := s[0]
		_ = fmt.Sprint(operand)
		proof.Assert("printing changes nothing", s[0] == first)
	}
}

var current *ticket

type remote int

func (remote) String() string { current.draw(); return "" }

// fails: String uses the package variable current
// false for: current = &ticket{1}; printingThroughVariable(current)
//
//proof:theorem
func printingThroughVariable(t *ticket) {
	if t != nil && t.next == 1 {
		_ = fmt.Sprint(remote(0))
		proof.Assert("printing changes nothing", t.next == 1)
	}
}

type matcher struct{ asked *bool }

func (matcher) Error() string { return "" }

func (m matcher) Is(error) bool { *m.asked = true; return false }

// fails: a call of errors.Is, which has neither source nor model
// false for: matching()
//
//proof:theorem
func matching() {
	m := matcher{new(bool)}
	_ = errors.Is(m, errors.New("other"))
	proof.Assert("errors.Is calls nothing", !*m.asked)
}

type names []string

func (s names) String() string {
	var quoted []string
	for _, name := range s {
		quoted = append(quoted, "<"+name+">")
	}
	return strings.Join(quoted, " ")
}

//proof:theorem
func printingThatOnlyReads(unknown any) {
	s := names{"a"}
	_ = fmt.Errorf("%v, %T, %T: %w", s, ids{}, unknown, errors.New("cause"))
	proof.Assert("printing changes nothing", s[0] == "a")
}
