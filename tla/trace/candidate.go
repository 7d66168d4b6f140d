package trace

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/eval"
)

// candidate is a state in which the specification may be, and a behavior that
// leads to it.
type candidate struct {
	state  eval.State
	parent *candidate
	action string
	line   int
}

func (c *candidate) behavior() []Step {
	var steps []Step
	for ; c != nil; c = c.parent {
		steps = append(steps, Step{Line: c.line, Action: c.action, State: c.state})
	}
	slices.Reverse(steps)
	return steps
}

// place describes the step that led to the candidate.
func (c *candidate) place() string {
	switch {
	case c.parent == nil:
		return "the initial state"
	case c.line == 0:
		return "the hidden step " + c.action
	}
	return strings.TrimSpace(fmt.Sprintf("line %d: the step %s", c.line, c.action))
}

// releaseStates drops the states that are not among the last keep of any
// candidate's behavior.
func releaseStates(level []*candidate, keep int) {
	seen := map[*candidate]bool{}
	for distance := 0; len(level) > 0; distance++ {
		var parents []*candidate
		for _, c := range level {
			if c == nil || c.state == nil || seen[c] {
				continue
			}
			seen[c] = true
			parents = append(parents, c.parent)
			if distance >= keep {
				c.state = nil
			}
		}
		level = parents
	}
}
