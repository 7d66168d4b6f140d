package contract

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/metafile"
)

// measure is a resource of a node or the cluster. It may grow by a factor and a margin.
type measure struct {
	what           string
	amount         int
	factor, margin int
}

func (now measure) exceeds(was measure) bool { return now.amount > was.amount*was.factor+was.margin }

const goroutinesMeasure = "goroutines"

// goroutinesOf returns that measure of a footprint. It is zero if there is none.
func goroutinesOf(footprint []measure) measure {
	for _, m := range footprint {
		if m.what == goroutinesMeasure {
			return m
		}
	}
	return measure{}
}

func (t *trial) demandBounded(before, after []measure) {
	for _, was := range before {
		for _, now := range after {
			if now.what != was.what {
				continue
			}
			var err error
			if now.exceeds(was) {
				err = fmt.Errorf("%s: %d, and earlier %d", now.what, now.amount, was.amount)
			}
			t.demand(service.Bounded, "costs follow live data and live members", err)
		}
	}
}

// churnRounds is the least number of rounds between two measurements.
const churnRounds = 12

// churn replaces members and clients again and again, around one node that stays. The
// cluster ends with as many as it began with, so that node must need no more.
func (t *trial) churn() {
	t.begin()
	veteran, founders := t.members[0], slices.Clone(t.members)
	round := func() {
		n := pick(t, without(t.members, veteran)...)
		if t.changeable() {
			t.change(service.Operable, append(without(t.members, n), t.recruit()))
		} else {
			t.restart(n)
		}
		t.demandRunning(service.Available)
		t.reconnect()
		t.burst()
		t.Sleep(t.Jitter(time.Second + t.run.Duration("age")/50))
	}
	round()
	before := t.footprint(veteran, 5*time.Second)
	rounds := 0
	for ; rounds < churnRounds || t.Elapsed() < t.run.Duration("age"); rounds++ {
		round()
	}
	after := t.footprint(veteran, 75*time.Second)

	// A node can also gain goroutines for its live peers, such as those of a connection for
	// snapshots to each. That ends at some level, but a leak goes on in as many further rounds.
	if level := goroutinesOf(after); level.exceeds(goroutinesOf(before)) {
		before = slices.DeleteFunc(before, func(m measure) bool { return m.what == goroutinesMeasure })
		t.demandBounded(before, after)
		for range rounds {
			round()
		}
		before = []measure{level}
		after = t.footprint(veteran, 75*time.Second)
	}
	t.demandBounded(before, after)
	if t.Scheduler != nil {
		t.pause()
		removed := without(t.nodes, slices.Concat(founders, t.members)...)
		forgets := func() error { return veteran.checkForgets(t.formerPeers(veteran, removed)) }
		t.demand(service.Bounded, "files follow live members", t.run.Within(service.RecoveryBound, forgets))
		t.paused = false
	}
}

// formerPeers returns the removed nodes that n does not count as members any more.
// If n has missed the announcement that a node leaves, it takes that node for dead.
func (t *trial) formerPeers(n *node, removed []*node) []*node {
	if t.work.TakesForDead == nil {
		return removed
	}
	return slices.DeleteFunc(slices.Clone(removed), func(r *node) bool { return t.work.TakesForDead(n.id, r.id) })
}

// maxFormerPeers is how many former peers a simulated host remembers.
const maxFormerPeers = 8

// checkForgets returns an error if a file of the host lists too many of these nodes.
func (n *node) checkForgets(former []*node) error {
	for _, file := range []string{"PEERS", "ADDRESSES", "NODE-HISTORY"} {
		text, _ := metafile.Read(n.disk.Folder(), file) // a missing file has no entries
		listed := slices.DeleteFunc(slices.Clone(former), func(f *node) bool { return !strings.Contains(string(text), fmt.Sprintf(`"%d":`, f.id)) })
		if len(listed) > maxFormerPeers {
			return fmt.Errorf("%s of %v lists %d former peers, expected at most %d", file, n, len(listed), maxFormerPeers)
		}
	}
	return nil
}

// What a replica of one more shard costs.
const shardFiles, shardGoroutines = 2, 9

// footprint measures a node after the cluster has been idle for a while, as if the
// service had one shard.
func (t *trial) footprint(n *node, idle time.Duration) []measure {
	defer t.undisturbed()()
	t.demandService(service.Available)
	t.pause()
	defer func() { t.paused = false }()
	t.Sleep(idle)
	shards := 1
	if t.work.Shards != nil {
		shards = max(t.work.Shards(), 1)
	}
	all := []measure{{"files", countFiles(n.disk.Folder()) - shardFiles*(shards-1), 1, churnRounds - 1}}
	if n.process.Usage == nil {
		return all
	}
	goroutines, _ := n.process.Usage()
	sent := t.sent()
	t.Sleep(5 * time.Second)
	all = append(all, measure{goroutinesMeasure, goroutines - shardGoroutines*(shards-1), 1, churnRounds - 1})
	if !t.work.NeverIdle {
		all = append(all, measure{"bytes sent in 5 idle seconds", (t.sent() - sent) / shards, 3, 4 << 10})
	}
	return append(all, t.costs(n.client())...)
}

// countFiles leaves out the log, whose small segments are many until it is compacted.
// It ignores errors: the node may remove a directory meanwhile.
func countFiles(dir disk.Folder) int {
	names, _ := dir.Names()
	subs, _ := dir.Subs()
	count := len(names)
	for _, name := range subs {
		if sub, err := dir.Sub(name); err == nil && name != "log" {
			count += 1 + countFiles(sub)
		}
	}
	return count
}

// sent returns the bytes that the running processes have sent.
func (t *trial) sent() (sum int) {
	for _, p := range t.processes() {
		if p.Usage != nil {
			_, sent := p.Usage()
			sum += sent
		}
	}
	return sum
}

// costs returns the bytes that each probe sends, at the least. The clients are paused.
func (t *trial) costs(c *service.Client) (all []measure) {
	for _, p := range t.work.Probes() {
		least := math.MaxInt
		for range streak {
			t.awaitCopies()
			sent := t.sent()
			if err := t.probe(c, p); err == nil || errors.Is(err, context.DeadlineExceeded) { // a refusal is cheap
				least = min(least, t.sent()-sent)
			}
		}
		if least < math.MaxInt && t.sent() > 0 { // the platform counts
			all = append(all, measure{"bytes sent for " + p.Name, least, 5, 32 << 10})
		}
	}
	return all
}

// awaitCopies demands that the service stops moving data. The clients are paused.
func (t *trial) awaitCopies() {
	if t.work.Copying == nil {
		return
	}
	t.demand(service.Operable, "tasks finish", t.run.Within(taskBound, func() error {
		if t.work.Copying() {
			return fmt.Errorf("the idle service has been moving data for %v", taskBound)
		}
		return nil
	}))
}

// fill stores data, if the service can.
func (t *trial) fill(bytes, size int) {
	if t.work.Fill == nil {
		return
	}
	store := func(ctx context.Context, c *service.Client) error { return t.work.Fill(ctx, c, bytes, size) }
	t.demand(service.Available, "tasks finish", t.run.Within(taskBound, func() error {
		// One attempt may take all the time: in a chain, the data crosses each link in turn.
		if err := t.call(t.someone().client(), taskBound, failoverBound, store); err != nil {
			return fmt.Errorf("cannot store data for %v: %w", taskBound, err)
		}
		return nil
	}))
}

// largeData stores many values or a large one over links on which a copy takes up
// to 15 s. What the service has accepted, it must be able to rearrange and to move.
func (t *trial) largeData() {
	const bytes = 1 << 20
	t.begin()
	t.bandwidth = pick(t, bytes/2, bytes/6, bytes/15, 16*bytes)
	t.wire()
	size := pick(t, 8<<10, bytes)
	t.tell("large-data", "%d bytes are stored in values of %d, at %d bytes a second", bytes, size, t.bandwidth)
	t.fill(bytes, size)
	t.demandRunning(service.Available)
	c := t.anyClient()
	costs := func() []measure {
		defer t.undisturbed()()
		t.demandService(service.Available)
		t.pause()
		defer func() { t.paused = false }()
		return t.costs(t.successorOf(c))
	}
	before := costs()
	for range 3 {
		t.administer()
	}
	t.Sleep(failoverBound)
	t.demandBounded(before, costs())
	if t.changeable() {
		t.change(service.Operable, append(without(t.members, t.victim()), t.recruit()))
	}
	t.demandService(service.Available)
	t.bandwidth = 0
}
