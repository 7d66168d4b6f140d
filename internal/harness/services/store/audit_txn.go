package store

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/twopc"
)

// access is a shard.Footprint without an index.
type access struct{ reads, writes []kv.Span }

func accessOf(p shard.Part) access {
	x := access{reads: slices.Collect(p.Seen.Spans.All())}
	x.add(&p.Txn)
	return x
}

func (x *access) add(t *kv.Txn) {
	for _, c := range t.If {
		x.reads = append(x.reads, c.Span)
	}
	for _, op := range slices.Concat(t.Then, t.Else) {
		switch op.Kind {
		case kv.KindTxn:
			x.add(op.Txn)
		case kv.KindGet:
			x.reads = append(x.reads, op.Span)
		default:
			x.writes = append(x.writes, op.Span)
		}
	}
}

func writing(key string) access { return access{writes: []kv.Span{{Key: key}}} }

func overlap(some []kv.Span, others ...kv.Span) bool {
	return slices.ContainsFunc(some, func(a kv.Span) bool {
		return slices.ContainsFunc(others, func(b kv.Span) bool { return a.Contains(max(a.Key, b.Key)) && b.Contains(max(a.Key, b.Key)) })
	})
}

func (x access) conflicts(y access) bool {
	return overlap(x.writes, y.writes...) || overlap(x.writes, y.reads...) || overlap(x.reads, y.writes...)
}

func (f *facts) locks(x access) bool {
	return slices.ContainsFunc(f.Branches, func(b shard.Branch) bool { return accessOf(b.Part).conflicts(x) })
}

// reserves reports whether a transaction must wait for the claim of an older one.
func (f *facts) reserves(x access, id shard.ID) bool {
	return slices.ContainsFunc(f.Claims, func(c shard.Claimed) bool {
		return c.ID.Compare(id) < 0 && x.conflicts(access{slices.Collect(c.Reads.All()), slices.Collect(c.Writes.All())})
	})
}

// branch returns the prepared branch of a transaction, or nil.
func (f *facts) branch(t twopc.Txn) *shard.Branch {
	if at := slices.IndexFunc(f.Branches, func(b shard.Branch) bool { return b.Txn == t }); at >= 0 {
		return &f.Branches[at]
	}
	return nil
}

func (sh *audited) changedSince(revision uint64, spans []kv.Span) bool {
	return slices.ContainsFunc(sh.writes, func(w write) bool { return w.ModRevision > revision && overlap(spans, kv.Span{Key: w.Key}) })
}

// checkAdmission checks the response to a part of a transaction.
func (t *transition) checkAdmission() error {
	var part shard.Part
	switch c := t.command.(type) {
	case shard.Prepare:
		part = c.Part
	case shard.Commit:
		part = c.Part
	default:
		return nil
	}
	x := accessOf(part)
	switch blocked, done := t.before.locks(x) || t.before.reserves(x, part.ID), t.answer.Outcome == shard.Done; {
	case done && blocked, t.answer.Outcome == shard.Blocked && !blocked:
		return fmt.Errorf("the outcome does not fit the branches %v and the claims %v", t.before.Branches, t.before.Claims)
	case done && t.changedSince(part.Seen.Revision, slices.Collect(part.Seen.Spans.All())):
		return errors.New("it accepts a part whose reads have changed")
	case !done && (t.Revision != t.before.Revision || len(t.Branches) != len(t.before.Branches)):
		return errors.New("a part that it refuses has an effect")
	}
	return nil
}

func (t *transition) checkLocks() error {
	for _, p := range t.changes() {
		if t.locks(writing(p.Key)) {
			return fmt.Errorf("%q changes under the locks of %v", p.Key, t.Branches)
		}
	}
	return nil
}

// checkDecision checks a home shard: it commits only what is prepared everywhere,
// and remembers that for as long as a branch waits.
func (a *audit) checkDecision(t *transition) error {
	for _, d := range t.before.Decisions {
		for _, number := range d.Shards {
			kept := func(now shard.Decided) bool {
				return now.Txn == d.Txn && now.Era == d.Era && slices.Contains(now.Shards, number)
			}
			if a.shard(number).branch(d.Txn) != nil && !slices.ContainsFunc(t.Decisions, kept) {
				return fmt.Errorf("it forgets the commit %+v, for which shard %d waits", d, number)
			}
		}
	}
	c, _ := t.command.(shard.Commit)
	if len(c.Votes) == 0 || t.answer.Outcome != shard.Done {
		return nil
	}
	txn := twopc.Txn{Coordinator: shard.Coordinator(t.number), Epoch: c.Epoch, Number: c.Part.ID.Number}
	a.committed[txn] = t.Era
	for _, v := range c.Votes {
		if b := a.shard(v.Shard).branch(txn); b == nil || b.Era > t.Era {
			return fmt.Errorf("it commits %v in era %d, but shard %d has the branch %+v", txn, t.Era, v.Shard, b)
		}
	}
	return t.checkWritten(c.Part, t.Era)
}

// checkBranches demands that each branch ends as its home has decided.
func (a *audit) checkBranches(t *transition) error {
	for _, b := range t.ended() {
		if era, committed := a.committed[b.Txn]; committed {
			if err := t.checkWritten(b.Part, era); err != nil {
				return err
			}
		} else if slices.ContainsFunc(t.changes(), func(p kv.Pair) bool { return overlap(accessOf(b.Part).writes, kv.Span{Key: p.Key}) }) {
			return fmt.Errorf("it writes the branch of %v, which has not committed", b.Txn)
		}
	}
	return nil
}

func (t *transition) ended() []shard.Branch {
	return slices.DeleteFunc(slices.Clone(t.before.Branches), func(b shard.Branch) bool { return t.branch(b.Txn) != nil })
}

// checkWritten demands the effect of a part of a transaction that has committed in an era.
func (t *transition) checkWritten(part shard.Part, era uint64) error {
	if t.Era < era || t.Limits != t.before.Limits {
		return fmt.Errorf("a commit of era %d leaves it in era %d, with the limits %v after %v", era, t.Era, t.Limits, t.before.Limits)
	}
	for _, op := range part.Txn.Then {
		if p := find(t.Pairs, op.Key); p.Value != op.Value || (op.Kind == kv.KindPut) != (p.Version > 0) {
			return fmt.Errorf("it has %+v, but %+v has committed", p, op)
		}
	}
	return nil
}

// recordWrites notes each change with the era of its transaction.
func (a *audit) recordWrites(t *transition) {
	for _, p := range t.changes() {
		w := write{p, t.Era}
		if t.Phase == shard.Filling {
			w.era = 0                                      // it is in every snapshot that this shard can read
			w.ModRevision = min(w.ModRevision, t.Revision) // a copied deletion makes no revision
		}
		for _, b := range t.ended() {
			if overlap(accessOf(b.Part).writes, kv.Span{Key: p.Key}) {
				w.era = a.committed[b.Txn]
			}
		}
		t.writes = append(t.writes, w)
	}
}

// expose checks pairs that a client has got. All shards must have their eras, or a
// snapshot could lack them and have the client's next write.
func (a *audit) expose(pairs []kv.Pair) {
	owners := a.owners()
	for _, p := range pairs {
		era := uint64(0)
		for _, sh := range owners {
			if at := slices.IndexFunc(sh.writes, func(w write) bool { return w.ModRevision == p.ModRevision && w.Key == p.Key }); at >= 0 {
				era = sh.writes[at].era
			}
		}
		// The snapshots up to this era are canceled by a shard in a later series.
		canceled := slices.ContainsFunc(owners, func(sh *audited) bool { return sh.Era>>32<<32 >= era })
		if at := slices.IndexFunc(owners, func(sh *audited) bool { return sh.Era < era }); at >= 0 && !canceled {
			a.Failf("an era is spread before its results", "a client gets %+v of era %d, while shard %d is in era %d", p, era, owners[at].number, owners[at].Era)
		}
	}
}
