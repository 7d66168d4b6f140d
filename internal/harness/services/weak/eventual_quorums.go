package weak

import (
	"fmt"
	"math"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
)

// The guarantees are those of the weakest settings in use. So while one node has weaker
// quorums, its own reads need not reflect anything, and the writes of that time need
// only converge. A read at any other node must still reflect all other writes.

// otherQuorums is the setting of a node that restarts with other quorums than the rest.
const otherQuorums = "other-quorums"

// starting is the event of a node that is about to start.
type starting struct{ otherQuorums bool }

func (w *eventualWorkload) observe(from machine.NodeID, event any) {
	switch {
	case event.(starting).otherQuorums:
		w.dissenter = from
		w.weakUntil = math.MaxInt64
	case from == w.dissenter:
		w.dissenter = 0
		w.weakUntil = w.Elapsed()
	}
}

// refusalBound is how long a node that reaches its peers may use other quorums.
const refusalBound = 3 * time.Second

// attend demands that a node with other quorums soon refuses to use them.
func (w *eventualWorkload) attend(c *service.Client) {
	w.usage(c.ID)
	if c.ID != w.dissenter {
		return
	}
	c.Sleep(refusalBound)
	ctx, cancel := c.WithTimeout(c.Stopping, refusalBound)
	defer cancel()
	_, _, readErr := w.read(ctx, w.caller(c), Read, sharedKeys[0])
	listErr := w.list(ctx, w.caller(c), listKeys, "")
	if readErr == nil || listErr == nil {
		message := fmt.Sprintf("after %v at %s, Read returns %v, and Keys %v", refusalBound, c.Name, readErr, listErr)
		w.Fail(service.OneCluster, "a node with other quorums refuses calls", message)
	}
}
