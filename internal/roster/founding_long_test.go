//go:build extended

package roster_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestFoundersRestartAloneAfterAStopInTurn(t *testing.T) {
	for _, order := range []string{"abcde", "edcba", "adbec", "abdec", "abdefgc"} {
		for _, gap := range []time.Duration{300 * time.Millisecond, time.Minute} {
			t.Run(fmt.Sprint(order, gap), func(t *testing.T) {
				withEachLog(t, func(_ *testing.T, f *fleet) {
					f.start(order)
					f.settle()
					for _, name := range order {
						f.stop(string(name))
						time.Sleep(gap) // virtual
					}
					f.start("abc")
					f.supervise("abc")
				})
			})
		}
	}
}

// A learner is removed after a minute, and then erases its data.
func TestAVoterThatBecomesALearnerKeepsItsDataUntilReplaceDead(t *testing.T) {
	for name, c := range map[string]struct {
		running string
		absent  rune
		depart  func(*fleet)
	}{
		"a founder shuts down":      {"abcd", 'a', func(f *fleet) { f.stop("a"); f.start("e") }},
		"a new node takes its vote": {"abcd", 'd', func(f *fleet) { f.crash("d"); time.Sleep(15 * time.Second); f.start("e") }},
	} {
		t.Run(name, func(t *testing.T) {
			withFleet(t, func(t *testing.T, f *fleet) {
				f.template.ReplaceDead = 4 * time.Minute
				f.start(c.running)
				f.settle()
				id := f.status(c.absent).ID
				c.depart(f)
				time.Sleep(2 * time.Minute) // virtual
				require.NotContains(t, f.voters('b'), id)
				require.Len(t, f.nodes['b'].Members(), len(f.nodes)+1, "it is still a member")
				f.await("it is removed", 3*time.Minute, func() bool { return len(f.nodes['b'].Members()) == len(f.nodes) })
			})
		})
	}
}

func TestMovingToNewNames(t *testing.T) {
	// +x starts x, -x stops it, and !x kills it.
	for _, steps := range []string{"+d -a +e -b +f -c", "+def -a -b -c", "+def -abc", "-a +d -b +e -c +f", "!a +d !b +e !c +f"} {
		withEachLog(t, func(_ *testing.T, f *fleet) {
			f.start("abc")
			f.settle()
			for step := range strings.FieldsSeq(steps) {
				switch names := step[1:]; step[0] {
				case '+':
					f.start(names)
					f.supervise(names)
				case '-':
					f.stop(names)
				case '!':
					f.crash(names)
					time.Sleep(15 * time.Second) // virtual: its connections time out
				}
			}
			f.settle()
		})
	}
}
