package format

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
)

// usesDuration reports whether a duration stands for the end or the start of each call.
func (c *calls) usesDuration() bool {
	lacksTime := c.column[roleEnd] == "" || c.column[roleStart] == ""
	return lacksTime && c.column[roleDuration] != "" && !c.hasEvents && !c.isTimeless()
}

// durationOf returns the duration of a call in nanoseconds. Its other time is known,
// and from the given clock. Units are never guessed, since a wrong one would change
// which calls overlap.
func (c *calls) durationOf(duration history.Value, known int64, clock *opfield.Clock) (_ int64, wrong string) {
	name, unit := history.String(c.column[roleDuration]), c.unit[roleDuration]
	if !clock.HasUnit() {
		c.need("time-format")
		if _, err := strconv.ParseFloat(textOf(duration), 64); err == nil && unit == 0 {
			c.blame(roleDuration) // so that one draft asks for both units
		}
		return 0, fmt.Sprintf("%q has no unit, so %s cannot be added to it: expected a unit, such as --time-format ms", cmp.Or(c.column[roleStart], c.column[roleEnd]), name)
	}
	text, _ := duration.Text()
	nanos, err := strconv.ParseFloat(cmp.Or(text, duration.String()), 64)
	if err == nil {
		if unit == 0 { // that of the times may be another
			c.blame(roleDuration)
			return 0, fmt.Sprintf("%s has no unit: expected a name such as duration_ms, values such as 1.5ms, or the role \"duration ms\" in a mapping", name)
		}
		nanos *= float64(unit)
	} else if d, wrong := time.ParseDuration(text); wrong == nil {
		nanos, err = float64(d), nil
	}
	if inRange := nanos >= 0 && nanos+math.Abs(float64(known)) < math.MaxInt64; err != nil || !inRange {
		return 0, fmt.Sprintf("%s is %s: expected a duration of 0 or more", name, opfield.Short(duration))
	}
	return int64(math.Round(nanos)), ""
}

// resolution returns the nanoseconds of the last digit of the times to which durations
// are added. A logger cuts a time off there, so the true time may be that much later.
func (c *calls) resolution(clock *opfield.Clock) int64 {
	role := roleStart
	if c.column[roleStart] == "" {
		role = roleEnd
	}
	digits := 0
	for _, at := range c.records.filled(role) {
		digits = max(digits, fractionDigits(*at))
	}
	resolution := clock.Unit
	if strings.HasPrefix(clock.Kind(), "dates") {
		resolution = int64(time.Second)
	}
	for range digits {
		resolution /= 10
	}
	return resolution
}

var fractionOfTime = regexp.MustCompile(`(?::\d\d|^\d+)[.,](\d+)`)

// fractionDigits returns the number of digits in the fraction of a time.
func fractionDigits(v history.Value) int {
	x, isFloat := v.Float()
	if isFloat {
		_, digits, _ := strings.Cut(strconv.FormatFloat(x, 'f', -1, 64), ".")
		const usual = 3 // a number has lost its last zeros
		return max(len(digits), usual)
	}
	text, _ := v.Text()
	if found := fractionOfTime.FindStringSubmatch(text); found != nil {
		return len(found[1])
	}
	return 0
}
