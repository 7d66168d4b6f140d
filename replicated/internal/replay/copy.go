package replay

import (
	"cmp"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/compare"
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
	answer, _ := inquireOne(inquirer, leader, j.Last()+1) // without one, there are no hashes
	return copyAnswer(j, answer)
}

func copyAnswer(j *Journal, answer compare.Answer) (more bool) {
	for index := answer.From + 1; index <= answer.End(); index++ {
		j.add(index, answer.Hash(index))
	}
	return answer.Index <= answer.End() && answer.End() < answer.Reached
}

// copyLeader copies the leader's record from an index on, as far as the leader has got. It
// gives up if there is no leader or no response, and the results are then only compared
// afterwards.
func (p *Peers) copyLeader(j *Journal, index uint64) {
	var goal uint64
	for missed := 0; missed < maxMissed; {
		v := p.config.View()
		if !v.Follows() {
			return
		}
		answer, responded := inquireOne(p.config.Inquirer, v.Leader, index)
		if !responded {
			missed++
			continue
		}
		// The leader moves on meanwhile.
		goal = cmp.Or(goal, answer.Reached)
		more := copyAnswer(j, answer)
		// An earlier release sends so few hashes that the copy would take too long.
		if !more || answer.End() >= goal || answer.FromWindow() {
			return
		}
		index = answer.End() + 1
	}
}
