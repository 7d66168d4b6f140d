package estimate

import (
	"fmt"
	"time"
)

// Fixed suspects a node that has been silent for a fixed time. It does not
// adapt to the network, and does not need heartbeats to follow a schedule.
type Fixed struct {
	// Timeout is the longest tolerated silence. Allow one heartbeat interval, one
	// more for each heartbeat that may be lost, and the network delay.
	Timeout time.Duration
}

func (f Fixed) String() string { return fmt.Sprintf("timeout %v", f.Timeout) }

func (f Fixed) compile(c *checker) rule {
	return fixedRule{c.duration("Timeout", f.Timeout, 1)}
}

type fixedRule struct{ timeout time.Duration }

func (fixedRule) heartbeat(e *Estimator, now time.Duration)         { e.last = now }
func (fixedRule) resume(*Estimator, time.Duration)                  {}
func (r fixedRule) patience(*Estimator) time.Duration               { return r.timeout }
func (r fixedRule) level(_ *Estimator, silence time.Duration) Level { return share(silence, r.timeout) }
