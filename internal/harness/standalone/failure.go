package standalone

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Failure is a violated property, with the steps that lead to it.
type Failure struct {
	property, message string
	steps             []Step
	// statesDiffer means that the evidence is two texts of states.
	statesDiffer bool
	// hung means that the run's goroutine has not ended. Each further run could leave
	// another one behind.
	hung bool
	// isFleeting means that the same steps pass when they are run again.
	isFleeting bool
}

// fleetingCause comes first in a report, because the violated property is then only a symptom.
const fleetingCause = "The same commands pass when they are run again, so the application depends on more than its commands, " +
	"such as time.Now, a random number or a global variable. What follows is only a symptom, and its Replay may pass.\n"

// String describes the failure, and ends with Go code that repeats it.
func (f *Failure) String() string {
	if f.property == usage {
		return "replicatedtest: " + f.message
	}
	var b strings.Builder
	if f.isFleeting {
		b.WriteString(fleetingCause)
	}
	fmt.Fprintf(&b, "violated: %s: %s\n", f.property, f.message)
	if !f.isFleeting && slices.ContainsFunc(f.steps, func(s Step) bool { return s.Original != "" }) {
		b.WriteString("If the application refuses such an edge value before it proposes the command, set Simulation.Valid.\n")
	}
	b.WriteString("to repeat it, paste this into a test:\n")
	b.WriteString("replicatedtest.Replay(t, simulation, []replicatedtest.Step{\n")
	for _, step := range f.steps {
		fmt.Fprintf(&b, "\t%s\n", step.literal())
	}
	b.WriteString("})")
	return b.String()
}

// literal returns a step as an element of a []replicatedtest.Step.
func (s Step) literal() string {
	text := fmt.Sprintf("{Command: %#q", s.Command)
	if s.Index != 0 {
		text += fmt.Sprint(", Index: ", s.Index)
	}
	if s.Wait != 0 {
		text += ", Wait: " + durationLiteral(s.Wait)
	}
	text += "},"
	if s.Original != "" {
		text += " // has an edge value"
	}
	return text
}

// durationLiteral returns an expression such as 2*time.Hour + 5*time.Second.
func durationLiteral(d time.Duration) string {
	units := []struct {
		name string
		size time.Duration
	}{{"Hour", time.Hour}, {"Minute", time.Minute}, {"Second", time.Second}, {"Millisecond", time.Millisecond}, {"Nanosecond", 1}}
	var terms []string
	for _, unit := range units {
		if count := int64(d / unit.size); count != 0 {
			terms = append(terms, strconv.FormatInt(count, 10)+"*time."+unit.name)
		}
		d %= unit.size
	}
	return strings.Join(terms, " + ")
}
