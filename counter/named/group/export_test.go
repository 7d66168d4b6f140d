package group

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// Stall blocks the goroutine of the node's group amid a burst of inputs.
func Stall(c *Counters, d time.Duration) {
	_ = c.group.Look(context.Background(), func(machine.Machine) { time.Sleep(d) })
}
