package codec

import (
	"errors"
	"fmt"
	"strings"
)

// rootName begins each path. It is the name of the field in replicated.Value.
const rootName = "State"

const (
	// maxJSONDepth is how deeply encoding/json nests values, and release 7 a state.
	maxJSONDepth = 10_000
	// maxStateDepth limits the nesting of a state, and so the stack. A pointer counts as a
	// level, which it does not in JSON, and a state needs room around its deepest command.
	maxStateDepth = 3 * maxJSONDepth
)

func tooDeep(depth int) error {
	return fmt.Errorf("the value is nested more than %d levels deep: use a slice instead of a chain of pointers", depth)
}

// pathError is an error at a part of a state or a value.
type pathError struct {
	// steps lead from that part up to the whole.
	steps []string
	err   error
}

// maxSteps is how many steps of a path are printed.
const maxSteps = 12

func (e *pathError) Error() string {
	var path strings.Builder
	for i := range min(len(e.steps), maxSteps) {
		path.WriteString(e.steps[len(e.steps)-1-i])
	}
	if len(e.steps) > maxSteps {
		path.WriteString("...")
	}
	return fmt.Sprintf("%s: %v", &path, e.err)
}

func (e *pathError) Unwrap() error { return e.err }

// within adds a step to the front of an error's path. Paths are built only on the way
// out of a failure, so that they cost nothing otherwise.
func within(step string, err error) error {
	e, hasPath := errors.AsType[*pathError](err)
	if !hasPath {
		e = &pathError{err: err}
	}
	e.steps = append(e.steps, step)
	return e
}

func indexStep(i int) string { return fmt.Sprintf("[%d]", i) }

func keyStep(key string) string { return fmt.Sprintf("[%.40q]", key) }
