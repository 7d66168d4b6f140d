//go:build proof

package kv

import (
	"github.com/tenet-go/tenet/internal/kvsnapshot"
	"github.com/tenet-go/tenet/internal/proof"
)

// This file and proof_reference_txn.go define the reference: a pure function from
// a replica and a command to the next replica and the response. The proof shows
// that a State computes this function. It cannot read a State or a storage, so
// two replicas that apply one log have the same state and the same responses.
//
// The reference mirrors the code, and says nothing about whether that is right.
// If you change what a command does, change the reference in the same way.

// replica is all that replicas must have in common.
type replica struct {
	tick, revision, compacted uint64
	limits                    Limits
	rules                     Rules
	origin                    string
	size, recent              uint64
	// versions is zero without Rules.EtcdSizes.
	versions versionCounts
	// changes stands for all versions of all keys so far, and leases for all leases.
	changes, leases handle
}

// handle stands for a sequence of writes. That of the empty sequence is 0.
type handle uint64

// reference has the functions that are the same on all replicas. The verifier
// takes them as arbitrary. proof_runs_reference.go defines them for the tests.
type reference struct {
	decoding
	encoding
	keyReads
	leaseReads
	// precedes is the order of strings, which the verifier does not know.
	precedes proof.Map[texts, bool]
	again    recursion
}

// decoding says what a command means.
type decoding struct {
	requests   proof.Map[string, request]
	conditions proof.Map[clause, Condition]
	lists      proof.Map[list, outline]
	operations proof.Map[item, operation]
}

// encoding has the text of a response without results, and the parts of one with results.
type encoding struct {
	responses  proof.Map[status, string]
	heads      proof.Map[status, string]
	withNumber proof.Map[numberAfter, string]
	withPairs  proof.Map[pairsAfter, string]
}

type (
	status struct {
		head
		compacted uint64
	}
	numberAfter struct {
		text   string
		number int
	}
	// pairsAfter appends the first n pairs of a selection to a text.
	pairsAfter struct {
		text    string
		from    selection
		n       int
		without Without
	}
)

// keyReads has what a storage returns after a sequence of changes.
type keyReads struct {
	withChange proof.Map[addition, handle]
	// pairs has the keys that exist, and changeAt the changes. Both end with the zero Pair.
	pairs     proof.Map[position, Pair]
	changeAt  proof.Map[changeIndex, Pair]
	counts    proof.Map[selection, uint64]
	attached  proof.Map[keyIndex, attachedKey]
	changesIn proof.Map[period, uint64]
	freed     proof.Map[period, Limits]
	// These ignore the end of their period.
	middle, garbage proof.Map[period, uint64]
}

type (
	addition struct {
		changes handle
		pair    Pair
		size    uint64
	}
	// selection is the keys of a span that exist at a revision, in their order.
	selection struct {
		changes  handle
		span     Span
		revision uint64
	}
	position struct {
		selection
		index int
	}
	// changeIndex counts the changes of a revision and the later ones.
	changeIndex struct {
		changes  handle
		revision uint64
		index    int
	}
	// keyIndex counts the keys of a lease.
	keyIndex struct {
		changes handle
		lease   uint64
		index   int
	}
	attachedKey struct {
		key    string
		exists bool
	}
	// period begins at the last compaction.
	period struct {
		changes  handle
		from, to uint64
	}
)

// leaseReads has what the tree returns after a sequence of writes. A lease with a
// TTL of 0 does not exist.
type leaseReads struct {
	withLease   proof.Map[leaseWrite, handle]
	leaseByID   proof.Map[leaseQuery, lease]
	firstDue    proof.Map[leaseQuery, lease]
	leaseCounts proof.Map[handle, int]
}

type (
	leaseWrite struct {
		leases handle
		record kvsnapshot.Lease
	}
	// leaseQuery has an ID or a tick.
	leaseQuery struct {
		leases handle
		number uint64
	}
)

// The verifier has no recursion. So each loop of the reference is a method that
// does one iteration, and then calls the function of its name in this struct.
// Only unfold says what such a function returns.
type recursion struct {
	expire         proof.Map[expiry, replica]
	deleteAttached proof.Map[revocation, revocation]
	tally          proof.Map[tallying, tally]
	forgetUntilFit proof.Map[demand, replica]
	trim           proof.Map[replica, replica]

	hold       proof.Map[clauseTest, bool]
	allMeet    proof.Map[keyTest, bool]
	admit      proof.Map[admission, verdict]
	anyChanges proof.Map[prepared, bool]
	answerFits proof.Map[estimate, bool]
	measure    proof.Map[measurement, int]
	checkReads proof.Map[readCheck, Outcome]
	runAll     proof.Map[execution, output]
	countUpTo  proof.Map[counting, int]
	deleteAll  proof.Map[deletion, deletion]

	// These are no loops. They keep the solver's problems small.
	endLease   proof.Map[ending, expiry]
	count      proof.Map[inventory, uint64]
	fits       proof.Map[demand, bool]
	leastUsage proof.Map[replica, uint64]
	compact    proof.Map[compaction, replica]
	makeRoom   proof.Map[demand, supply]
	transact   proof.Map[transaction, output]
	prepare    proof.Map[transactionOf, preparation]
	keep       proof.Map[prepared, effect]
	estimate   proof.Map[estimateWith, estimate]
	run        proof.Map[outputWith, output]
}

// unfold tells the verifier that again(x) is method(x), and returns it. The two
// must have the same name. A loop calls itself only as its last step. Such an
// equation has a solution even if the loop never ends, so it excludes no execution.
func unfold[X, Y comparable](again proof.Map[X, Y], method func(X) Y, x X) Y {
	y := again(x)
	isDefinition(y == method(x))
	return y
}

//proof:axiom the functions of the reference are defined by their equations, which have no recursion but tail calls
func isDefinition(holds bool) { proof.Assert("a function has the result of its method", holds) }

// output is a replica and its response.
type output struct {
	replica
	text string
}

func (r replica) status(o Outcome) status {
	return status{head{outcome: o, tick: r.tick, revision: r.revision}, r.compacted}
}

func (f *reference) respond(r replica, o Outcome) output { return output{r, f.responses(r.status(o))} }

func (f *reference) apply(r replica, command string) output {
	c := f.requests(command)
	if !c.isValid {
		return f.respond(r, Malformed)
	}
	r = f.pass(r, c.seen)
	switch c.kind {
	case kindTxn:
		return f.again.transact(transaction{r, command, c.user})
	case kindGrant:
		return f.grant(r, c)
	case kindRenew, kindRevoke:
		return f.renewOrRevoke(r, c)
	case kindCompact:
		return f.compactOnRequest(r, c.revision)
	case kindResize:
		r.limits = c.limits
		r = f.again.trim(r)
	}
	return f.respond(r, Done)
}

func (f *reference) setRules(r replica, rules Rules) replica {
	if rules == r.rules {
		return r
	}
	r.rules = rules
	return f.countVersions(r)
}

// renumber gets the time of the restore in microseconds.
func (f *reference) renumber(r replica, origin string, now int64) replica {
	const day = 24 * 60 * 60 * 1_000_000
	if origin == "" || origin == r.origin {
		return r
	}
	r.origin = origin
	if byClock := uint64(min(max(now, 0), 1<<61)) + day; byClock > r.revision {
		r.revision = byClock
	} else {
		r.revision += day
	}
	return f.again.compact(compaction{r, r.revision})
}

// Leases.

func (f *reference) pass(r replica, seen uint64) replica {
	if seen != r.tick {
		return r
	}
	return f.again.expire(expiry{replica: r})
}

// expiry counts the leases and keys that have ended.
type expiry struct {
	replica
	removed int
}

//proof:wraps (*reference).expire
func (f *reference) expire(x expiry) replica {
	if x.rules.PacedExpiry && x.removed >= expiryBatch {
		return x.replica
	}
	l := f.firstDue(leaseQuery{x.leases, x.tick})
	if l.ttl == 0 {
		x.tick++
		return x.replica
	}
	end := f.again.endLease(ending{x.replica, l})
	return f.again.expire(expiry{end.replica, x.removed + 1 + end.removed})
}

type ending struct {
	replica
	lease lease
}

// endLease counts only the keys.
//
//proof:wraps (*reference).endLease
func (f *reference) endLease(x ending) expiry {
	r, l := x.replica, x.lease
	end := f.again.deleteAttached(revocation{r, keyIndex{changes: r.changes, lease: l.id}, r.revision + 1})
	r = end.replica
	r.size -= sizeOfLease(l.user)
	r.leases = f.withLease(leaseWrite{r.leases, kvsnapshot.Lease{ID: l.id}})
	return expiry{r, end.at.index}
}

// revocation deletes the keys of a lease in the revision next.
type revocation struct {
	replica
	at   keyIndex
	next uint64
}

//proof:wraps (*reference).deleteAttached
func (f *reference) deleteAttached(x revocation) revocation {
	k := f.attached(x.at)
	if !k.exists {
		return x
	}
	x.revision = x.next
	x.replica = f.add(x.replica, Pair{Key: k.key, ModRevision: x.next})
	x.at.index++
	return f.again.deleteAttached(x)
}

//proof:wraps (*reference).grant
func (f *reference) grant(r replica, c request) output {
	if f.leaseByID(leaseQuery{r.leases, c.lease}).ttl != 0 {
		return f.respond(r, LeaseExists)
	}
	size := sizeOfLease(c.user)
	made := f.again.makeRoom(demand{r, f.countFor(r.rules, size, 0, 1)})
	r = made.replica
	if !made.fits {
		return f.respond(r, Full)
	}
	r.size += size
	r.leases = f.withLease(leaseWrite{r.leases, kvsnapshot.Lease{ID: c.lease, TTL: c.ttl, Renewed: r.tick, User: c.user}})
	return f.respond(r, Done)
}

func (f *reference) renewOrRevoke(r replica, c request) output {
	l := f.leaseByID(leaseQuery{r.leases, c.lease})
	switch {
	case l.ttl == 0:
		return f.respond(r, NoLease)
	case isForeign(l, c.user):
		return f.respond(r, NotOwner)
	case c.kind == kindRevoke:
		r = f.again.endLease(ending{r, l}).replica
	case l.renewed != r.tick:
		r.leases = f.withLease(leaseWrite{r.leases, kvsnapshot.Lease{ID: l.id, TTL: l.ttl, Renewed: r.tick, User: l.user}})
	}
	return f.respond(r, Done)
}

func isForeign(l lease, user string) bool { return user != "" && l.ttl != 0 && l.user != user }

// Sizes.

func sizeOfLease(user string) uint64 { return leaseOverhead + uint64(len(user)) }

//proof:wraps sizeOfPair
func sizeOfPair(key, value string) uint64 { return pairOverhead + uint64(len(key)+len(value)) }

func (f *reference) countFor(rules Rules, size, versions, leases uint64) uint64 {
	if !rules.EtcdSizes {
		return size
	}
	return f.again.count(inventory{size, versions, leases})
}

type inventory struct{ size, versions, leases uint64 }

//proof:wraps (*reference).count
func (*reference) count(x inventory) uint64 {
	return x.size - x.versions*(pairOverhead-etcdPairOverhead) - x.leases*(leaseOverhead-etcdLeaseOverhead)
}

//proof:wraps (*reference).add
func (f *reference) add(r replica, p Pair) replica {
	size := sizeOfPair(p.Key, p.Value)
	r.changes = f.withChange(addition{r.changes, p, size})
	r.size += size
	r.recent += size
	if r.rules.EtcdSizes {
		r.versions.changes++
	}
	return r
}

//proof:wraps (*reference).fits
func (f *reference) fits(x demand) bool {
	used := f.countFor(x.rules, x.size, x.versions.base+x.versions.changes, uint64(f.leaseCounts(x.leases)))
	return used+x.room <= x.limits.Total
}

//proof:wraps (*reference).leastUsage
func (f *reference) leastUsage(r replica) uint64 {
	kept := f.tallyOf(r.changes, r.revision)
	left := r.size - f.garbage(period{changes: r.changes, from: r.compacted}) + kept.deletionsSize
	versions := f.counts(selection{r.changes, Span{End: Last}, latest}) + kept.deletions
	return f.countFor(r.rules, left, versions, uint64(f.leaseCounts(r.leases)))
}

//proof:wraps (*reference).countVersions
func (f *reference) countVersions(r replica) replica {
	r.versions = versionCounts{}
	if r.rules.EtcdSizes {
		r.versions.base = f.counts(selection{r.changes, Span{End: Last}, r.compacted}) - f.tallyOf(r.changes, r.compacted).puts
		r.versions.changes = f.changesIn(period{r.changes, r.compacted, r.revision + 1})
	}
	return r
}

func (f *reference) tallyOf(changes handle, revision uint64) tally {
	return f.again.tally(startTally(changes, revision))
}

type tallying struct {
	at  changeIndex
	sum tally
}

func startTally(changes handle, revision uint64) tallying {
	return tallying{changeIndex{changes: changes, revision: revision}, tally{revision: revision}}
}

//proof:wraps (*reference).tally
func (f *reference) tally(x tallying) tally {
	p := f.changeAt(x.at)
	switch {
	case p.ModRevision == 0 || p.ModRevision > x.at.revision:
		return x.sum
	case p.Version == 0:
		x.sum.deletions++
		x.sum.deletionsSize += sizeOfPair(p.Key, p.Value)
	default:
		x.sum.puts++
	}
	x.at.index++
	return f.again.tally(x)
}

// Compactions.

func (f *reference) compactOnRequest(r replica, revision uint64) output {
	switch {
	case revision <= r.compacted:
		return f.respond(r, Compacted)
	case revision > r.revision:
		return f.respond(r, Future)
	}
	return f.respond(f.again.compact(compaction{r, revision}), Done)
}

type compaction struct {
	replica
	to uint64
}

//proof:wraps (*reference).compact
func (f *reference) compact(x compaction) replica {
	r := x.replica
	freed := f.freed(period{r.changes, r.compacted, x.to})
	r.size -= freed.Total
	r.recent -= freed.History
	r.compacted = x.to
	return f.countVersions(r)
}

// forget compacts the older half of the changes, and reports whether there were some.
func (f *reference) forget(r replica) (replica, bool) {
	to := f.middle(period{changes: r.changes, from: r.compacted})
	if r.compacted == r.revision || to == 0 {
		return r, false
	}
	if to <= r.compacted {
		to = r.revision
	}
	return f.again.compact(compaction{r, to}), true
}

type (
	demand struct {
		replica
		room uint64
	}
	supply struct {
		replica
		fits bool
	}
)

//proof:wraps (*reference).makeRoom
func (f *reference) makeRoom(x demand) supply {
	if x.rules.CleanRejections && !f.again.fits(x) && f.again.leastUsage(x.replica)+x.room > x.limits.Total {
		return supply{x.replica, false}
	}
	x.replica = f.again.forgetUntilFit(x)
	return supply{x.replica, f.again.fits(x)}
}

func (f *reference) forgetUntilFit(x demand) replica {
	if f.again.fits(x) {
		return x.replica
	}
	r, hasForgotten := f.forget(x.replica)
	if !hasForgotten {
		return r
	}
	return f.again.forgetUntilFit(demand{r, x.room})
}

func (f *reference) trim(r replica) replica {
	if f.countFor(r.rules, r.recent, r.versions.changes, 0) <= r.limits.History {
		return r
	}
	r, hasForgotten := f.forget(r)
	if !hasForgotten {
		return r
	}
	return f.again.trim(r)
}
