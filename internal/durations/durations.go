// Package durations validates the intervals and timeouts of Tenet's own
// services.
package durations

import (
	"fmt"
	"log/slog"
	"time"
)

// A duration below Min is usually a number of milliseconds without a unit, and
// makes a node spin. One above Max can overflow when it is multiplied for a
// back-off.
const (
	Min = 100 * time.Microsecond
	Max = 2 * 365 * 24 * time.Hour
)

// Check returns an error unless d is 0, for the default, or from Min to Max.
func Check(name string, d time.Duration) error {
	if d != 0 && (d < Min || d > Max) {
		return fmt.Errorf("%s is %v, expected 0 or %v to 2 years", name, d, Min)
	}
	return nil
}

// Clamp returns the duration from Min to Max that is closest to d, and logs a
// warning if that is not d. It leaves 0 and negative values to the caller. The
// logger may be nil.
func Clamp(logger *slog.Logger, name string, d time.Duration) time.Duration {
	if d <= 0 {
		return d
	}
	used := min(max(d, Min), Max)
	if used != d && logger != nil {
		logger.Warn("a duration is out of range: check its unit", "setting", name, "configured", d, "used", used)
	}
	return used
}

// Rounded is [time.Duration.Round], for a duration in a message. The services
// call no method of that name, because that of a time drops its monotonic reading.
func Rounded(d, unit time.Duration) time.Duration { return d.Round(unit) }
