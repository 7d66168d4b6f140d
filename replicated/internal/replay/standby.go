package replay

import (
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// CopyWhileCold copies the leader's record once in each interval, for as long as the node
// is a cold standby. Such a node executes nothing until its primary is gone, and then has
// no one to ask. CopyWhileCold returns when the node has stopped.
func CopyWhileCold(rt *sched.Scheduler, j *Journal, c PeersConfig, interval time.Duration) {
	for {
		select {
		case <-sched.Case(rt, rt.After(interval)):
		case <-sched.Wait(rt, c.Stopped):
			return
		}
		for more := true; more; {
			v := c.View()
			more = v.Cold && v.Follows() && copyFrom(j, c.Inquirer, v.Leader)
		}
	}
}

// copyFrom copies the hashes of one answer, and reports whether the leader has more.
func copyFrom(j *Journal, inquirer Inquirer, leader machine.NodeID) (more bool) {
	before := j.last()
	answer := inquirer.Inquire([]machine.NodeID{leader}, before+1)[leader]
	end := min(answer.From+uint64(len(answer.Hashes)), answer.Reached)
	for index := answer.From + 1; index <= end; index++ {
		j.add(index, answer.Hash(index))
	}
	return before < end && end < answer.Reached
}
