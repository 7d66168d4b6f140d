// Package durations validates the intervals and timeouts of services.
package durations

import (
	"fmt"
	"time"
)

// Check returns an error unless d is 0, for the default, or from 1 ms to 24 h. A
// shorter one is usually a number without a unit, and makes a node spin. A longer
// one can overflow when it is multiplied for a back-off.
func Check(name string, d time.Duration) error {
	if d != 0 && (d < time.Millisecond || d > 24*time.Hour) {
		return fmt.Errorf("%s is %v, expected 0 or 1ms to 24h", name, d)
	}
	return nil
}
