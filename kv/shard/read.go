package shard

import (
	"slices"

	"github.com/tenet-go/tenet/kv"
)

// Read starts a read within one shard. All reads of an attempt see the same
// state of the whole store. A retried view uses only get.Span and ignores the
// other fields.
func (d *Driver) Read(get kv.Op) { d.beginRead(get, nil) }

// ReadKeys is like Read for one or more keys of any shards. It takes one round to
// read them and one to validate them. Result then has a result for each key.
func (d *Driver) ReadKeys(keys []string) { d.beginRead(kv.Get(kv.Span{Key: keys[0]}), keys[1:]) }

// Tentative reports whether Requests are reads that a stale replica may execute,
// because the next round validates them all. Its responses may be used only if they
// are Done. The reads of a retry are not tentative, since that attempt must not fail.
func (d *Driver) Tentative() bool { return d.Stage == Reading && len(d.MoreKeys) > 0 && !d.Again }

// gets yields the reads in progress.
func (d *Driver) gets(yield func(int, kv.Op) bool) {
	more := yield(0, d.Get)
	for i := 0; more && i < len(d.MoreKeys); i++ {
		more = yield(i+1, kv.Get(kv.Span{Key: d.MoreKeys[i]}))
	}
}

// beginRead starts reads. A retry first claims the keys that are new to it.
func (d *Driver) beginRead(first kv.Op, more []string) {
	d.Get, d.MoreKeys, d.Result = first, more, kv.Answer{}
	unclaimed := map[int]Spans{}
	for _, get := range d.gets {
		v := d.visit(d.owner(get.Key))
		if d.View || v.Touched.Reads.has(get.Span) {
			continue
		}
		v.Touched.Reads = v.Touched.Reads.With(get.Span)
		if d.claims() {
			v.Claimed, unclaimed[v.Shard] = true, unclaimed[v.Shard].With(get.Span)
		}
	}
	claim := func(v *Visit) Command {
		if spans, due := unclaimed[v.Shard]; due {
			return Claim{d.ID, Footprint{Reads: spans}}
		}
		return nil
	}
	if !d.ask(Claiming, claim) {
		d.proceed()
	}
}

// fetch requests the reads in progress. The first one in each shard also
// revalidates the earlier reads there.
func (d *Driver) fetch() {
	d.Stage, d.Requests = Reading, make([]Request, 0, 1+len(d.MoreKeys))
	for _, get := range d.gets {
		r := Request{Shard: d.owner(get.Key)}
		switch {
		case d.recalls():
			r.Command = Recall{get.Span, d.Era}
		case includes(d.Requests, r.Shard):
			r.Command = Look{Get: get}
		default:
			r.Command = Look{d.visited(r.Shard).Seen, get}
		}
		d.Requests = append(d.Requests, r)
	}
}

// includes reports whether one of the requests is for a shard.
func includes(requests []Request, shard int) bool {
	return slices.ContainsFunc(requests, func(r Request) bool { return r.Shard == shard })
}

// read handles the responses to fetch. A snapshot read that is blocked is retried.
func (d *Driver) read(asked []Request, answers []Answer) {
	blocked := func(a Answer) bool { return a.Outcome == Blocked && d.recalls() }
	switch {
	case slices.ContainsFunc(answers, func(a Answer) bool { return a.Outcome != Done && !blocked(a) }):
		d.fail()
	case slices.ContainsFunc(answers, blocked):
		d.Requests = asked
	case d.recalls():
		d.Result = joined(answers)
		d.endRead()
	default:
		d.Result = joined(answers)
		d.see(asked, answers)
		d.spread()
	}
}

// see adds the reads to the read sets. Reads of one shard may have found different
// revisions, so they are validated from the lowest one on.
func (d *Driver) see(asked []Request, answers []Answer) {
	for i, get := range d.gets {
		v, revision := d.visit(asked[i].Shard), answers[i].Keys.Revision
		if includes(asked[:i], v.Shard) {
			revision = min(revision, v.Seen.Revision)
		}
		v.Seen = Seen{v.Seen.Spans.With(get.Span), revision}
	}
}

// joined returns the results of all reads, or the first failure.
func joined(answers []Answer) kv.Answer {
	all := answers[0].Keys
	all.Results = slices.Clip(all.Results)
	for i := 1; i < len(answers) && all.Err() == nil; i++ {
		if answers[i].Keys.Err() != nil {
			return answers[i].Keys
		}
		all.Results = append(all.Results, answers[i].Keys.Results...)
	}
	return all
}

// check asks a shard whether its reads are unchanged. If all are, they held at the
// moment of the last read. That read needs no check, but of concurrent reads the
// last one is unknown.
func (d *Driver) check(v *Visit) Command {
	readLast := len(d.MoreKeys) == 0 && v.Shard == d.owner(d.Get.Key)
	if v.Seen.Spans.Len() == 0 || readLast {
		return nil
	}
	return Look{Seen: v.Seen}
}

func (d *Driver) checked(asked []Request, answers []Answer) {
	if slices.ContainsFunc(answers, func(a Answer) bool { return a.Outcome != Done }) {
		d.fail()
		return
	}
	for i := range answers {
		d.visit(asked[i].Shard).Seen.Revision = answers[i].Keys.Revision
	}
	d.endRead()
}

// endRead lets the function continue with Result.
func (d *Driver) endRead() { d.Stage, d.Get, d.MoreKeys = Running, kv.Op{}, nil }
