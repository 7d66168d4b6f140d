package format

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/table"
	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
)

// durationUnit reports whether a field holds the duration of a call, and returns
// the unit in a name such as latency_ms.
func durationUnit(name string) (unit int64, isDuration bool) {
	for _, usual := range []string{"duration", "latency", "elapsed", "took"} {
		suffix, found := strings.CutPrefix(canonical(name), usual)
		if unit, known := timeUnits[suffix]; found && known {
			return unit, true
		}
	}
	return 0, false
}

// usesDuration reports whether a duration stands for the end of each call.
func (c *calls) usesDuration() bool { return c.column[roleEnd] == "" && !c.ignored.duration.IsNil() }

// setEnd sets the end of a call from its duration. Units are never guessed, since
// a wrong one would change which calls overlap.
func (c *calls) setEnd(op *history.Operation, duration history.Value, start *opfield.Clock) (wrong string) {
	if !start.HasUnit() {
		return fmt.Sprintf("%q has no unit, so %s cannot be added to it: expected a unit, such as --time-format ms", c.column[roleStart], c.ignored.duration)
	}
	text, _ := duration.Text()
	nanos, err := strconv.ParseFloat(cmp.Or(text, duration.String()), 64)
	if err == nil {
		unit := cmp.Or(c.ignored.durationUnit, int64(table.Unit(c.opts.TimeFormat)))
		if unit == 0 {
			return fmt.Sprintf("%s has no unit: expected a name such as duration_ms, or values such as 1.5ms", c.ignored.duration)
		}
		nanos *= float64(unit)
	} else if d, wrong := time.ParseDuration(text); wrong == nil {
		nanos, err = float64(d), nil
	}
	if inRange := nanos >= 0 && nanos+math.Abs(float64(op.CallTime)) < math.MaxInt64; err != nil || !inRange {
		return fmt.Sprintf("%s is %s: expected a duration of 0 or more", c.ignored.duration, opfield.Short(duration))
	}
	op.ReturnTime = op.CallTime + int64(math.Round(nanos))
	return ""
}
