// Package durations validates the intervals and timeouts of Tenet's own
// services.
package durations

import (
	"fmt"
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
