package shard

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/kv"
)

// Hear processes the responses to Requests, in the same order, and advances the
// driver.
func (d *Driver) Hear(answers []Answer) {
	asked := d.Requests
	d.Requests = nil
	for i := range answers {
		if !d.recalls() || answers[i].Outcome == Stale { // a snapshot keeps its era
			d.Era = max(d.Era, answers[i].Era)
		}
		if d.Err == nil && d.Stage != Tidying {
			d.Err = refusal(asked[i].Shard, answers[i].Outcome)
		}
	}
	switch d.Stage {
	case Claiming, Waiting:
		d.wait(asked, answers)
	case Reading:
		d.read(asked, answers)
	case Checking:
		d.checked(asked, answers)
	case Spreading:
		d.afterSpreading()
	case Preparing:
		d.voted(asked, answers)
	case Committing:
		d.decided(&answers[0])
	case Aborting:
		d.fail()
	case Tidying:
		d.relay(answers)
	}
}

// refusal returns the error of an outcome that another attempt would have too.
func refusal(shard int, o Outcome) error {
	switch o {
	case Full:
		return fmt.Errorf("shard %d: %w", shard, kv.ErrFull)
	case Foreign:
		return fmt.Errorf("shard %d rejected the keys: %w", shard, ErrForeign)
	case Moved:
		return fmt.Errorf("shard %d: %w", shard, ErrMoved)
	case Malformed:
		return fmt.Errorf("shard %d rejected the command as malformed: the cluster may be running an older version", shard)
	}
	return nil
}

// fail ends an attempt that has no branches, and after an error the transaction.
func (d *Driver) fail() {
	d.Stage = Failed
	if d.Err != nil {
		d.tidy()
	}
}

// wait queries again the shards in which the transaction is blocked.
func (d *Driver) wait(asked []Request, answers []Answer) {
	for i := range answers {
		if answers[i].Outcome == Blocked {
			d.Stage, d.Requests = Waiting, append(d.Requests, Request{asked[i].Shard, Wait{d.ID}})
		}
	}
	if d.Err != nil {
		d.fail()
	} else if len(d.Requests) == 0 {
		d.proceed()
	}
}

// proceed begins the read or the commit that the function has asked for, if any.
func (d *Driver) proceed() {
	switch {
	case d.Get != kv.Op{}:
		d.fetch()
	case d.Epoch == 0:
		d.Stage = Running
	case !d.ask(Preparing, d.prepare):
		d.commit(nil)
	}
}

// spread brings all shards to the latest era that was seen, before the function or
// its caller learns anything of that era. So whatever comes after this transaction
// does not get an earlier era, and no snapshot has it without this one.
func (d *Driver) spread() {
	if d.Era == d.Reached {
		d.afterSpreading()
		return
	}
	d.Stage = Spreading
	for shard := range d.Splits.Shards() {
		d.Requests = append(d.Requests, Request{d.number(shard), Advance{d.Era}})
	}
	d.Reached = d.Era // when the answers are there
}

func (d *Driver) afterSpreading() {
	switch {
	case d.Epoch != 0:
		d.tidy()
	case d.Get == kv.Op{}:
		d.Stage = Running
	case !d.ask(Checking, d.check):
		d.endRead()
	}
}

func (d *Driver) part(v *Visit) Part {
	p := Part{ID: d.ID, Seen: v.Seen}
	if v.Txn != nil {
		p.Txn = *v.Txn
	}
	return p
}

func (d *Driver) prepare(v *Visit) Command {
	if !v.takesPart() || v.Shard == d.Home {
		return nil
	}
	return Prepare{d.txn(), d.part(v)}
}

// voted brings the votes to the home, unless there is no branch to decide about.
func (d *Driver) voted(asked []Request, answers []Answer) {
	votes := make([]Vote, len(answers))
	for i := range answers {
		votes[i] = Vote{asked[i].Shard, answers[i].Outcome == Done}
	}
	if slices.ContainsFunc(votes, func(v Vote) bool { return v.Yes }) {
		d.commit(votes)
	} else {
		d.fail()
	}
}

func (d *Driver) commit(votes []Vote) {
	c := Commit{Part: d.part(d.visited(d.Home))}
	if len(votes) > 0 {
		c.Epoch, c.Votes, c.Era = d.Epoch, votes, d.Era
	}
	d.Stage, d.Requests = Committing, []Request{{d.Home, c}}
}

func (d *Driver) decided(a *Answer) {
	switch {
	case a.Outcome == Done:
		d.Owed = a.Sends
		if len(a.Sends) == 0 {
			d.Result = a.Keys
		}
		for i := range d.Visits { // a part that commits drops its claim
			if v := &d.Visits[i]; v.Claimed && v.takesPart() {
				d.visit(v.Shard).Claimed = false
			}
		}
		d.spread()
	case len(a.Sends) > 0:
		d.Stage, d.Requests = Aborting, a.Sends
	default:
		d.fail()
	}
}

// tidy forgets the attempt, releases the claims, and tells the branches.
func (d *Driver) tidy() {
	d.ask(Tidying, func(v *Visit) Command {
		if !v.Claimed {
			return nil
		}
		return Release{d.ID}
	})
	requests := slices.Concat(d.Requests, d.Owed)
	*d = Driver{Splits: d.Splits, Numbers: d.Numbers, ID: d.ID, View: d.View, Stage: Tidying, Requests: requests, Result: d.Result, Err: d.Err}
	d.relay(nil)
}

func (d *Driver) relay(answers []Answer) {
	for i := range answers {
		d.Requests = append(d.Requests, answers[i].Sends...)
	}
	if d.Era = 0; len(d.Requests) == 0 {
		d.Stage = Ended
	}
}
