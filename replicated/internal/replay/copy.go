package replay

import (
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/compare"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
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

// copyFrom copies the hashes of one answer, and reports whether the leader may have more.
func copyFrom(j *Journal, inquirer Inquirer, leader machine.NodeID) (more bool) {
	answer, _ := inquirer.InquireLeader(leader, j.Last()+1) // without one, there are no hashes
	for index := answer.From + 1; index <= answer.End(); index++ {
		j.add(index, answer.Hash(index))
	}
	return answer.Full()
}

const (
	// maxCopyTime ends a copy that does not catch up with a busy leader.
	maxCopyTime = 10 * time.Second
	// leaderAttempts is how often a copy looks for a leader, in about half a second. The
	// view learns of it a moment after the applier has got its entries.
	leaderAttempts = 8
)

// copyLeader copies from the leader's record, from an index on, which commands were
// executed and which were skipped. The leader may not have replayed them yet. It gives up
// if there is no leader, or if maxMissed inquiries get no response within an
// election timeout each, or before that leader has left.
func (p *Peers) copyLeader(j *Journal, index uint64) {
	var retry backoff.Delay
	for range leaderAttempts {
		if p.config.View().Leader != 0 || !p.pause(&retry) {
			break
		}
	}
	begun := p.rt.Now()
	for missed := 0; missed < maxMissed && p.rt.Since(begun) < maxCopyTime; {
		v := p.config.View()
		if !v.Follows() {
			return
		}
		answer, responded := p.config.Inquirer.InquireLeader(v.Leader, index)
		if !responded {
			missed++
			continue
		}
		copyVerdicts(j, answer, p.config.IsFinal())
		if !answer.Full() {
			return
		}
		index = answer.End() + 1
	}
}

// copyVoters is copyLeader for the other voters that are connected. After a stop of all nodes,
// the new leader may be one that had not applied the last commands.
func (p *Peers) copyVoters(j *Journal, index uint64) {
	begun := p.rt.Now()
	for more := true; more && p.rt.Since(begun) < maxCopyTime; index++ {
		index, more = p.askVoters(j, index)
	}
}

// askVoters copies from one answer of each connected voter. It returns the last index that they
// cover, which is at least the given one, and whether a voter may have more.
func (p *Peers) askVoters(j *Journal, index uint64) (last uint64, more bool) {
	every := func(machine.NodeID) bool { return true }
	voters := p.reachable(p.otherVoters(p.config.View()), every)
	if len(voters) == 0 {
		return index, false
	}
	answers := p.config.Inquirer.InquireMembers(voters, index)
	last = index
	for _, id := range voters {
		answer := answers[id] // without one, there are no hashes
		copyVerdicts(j, answer, p.config.IsFinal())
		last = max(last, answer.End())
		more = more || answer.Full()
	}
	return last, more
}

// copyVerdicts leaves out the results of executed commands. They may be those of an earlier
// build, which every node has since replaced by a snapshot.
func copyVerdicts(j *Journal, answer compare.Answer, isFinal bool) {
	for index := answer.From + 1; index <= answer.End(); index++ {
		hash := answer.Hash(index)
		switch {
		case isSkip(index, hash):
		case isFinal:
			hash = resulthash.OnlySkipsAsRecorded(hash)
		default:
			hash = resulthash.OnlySkips(hash)
		}
		j.add(index, hash)
	}
}
