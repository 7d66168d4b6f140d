package weak

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/check/difference"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// workload is what the workloads of both stores share.
type workload struct {
	*service.Run
	ledger
	// plain returns the caller of a client that has no session.
	plain func(*service.Client) *caller
	// maxKey and maxValue are the store's limits.
	maxKey, maxValue int
	// nodes has each node that has run.
	nodes map[machine.NodeID]*usage
	// filled counts the values that fill has stored, reads the successful reads, and
	// conflicts those with siblings.
	filled, reads, conflicts int
	bulks                    int // calls of bulk
	// weakUntil is until when a node had other quorums. Any node may have forwarded a
	// write to it, so later reads need not reflect a write that began before.
	weakUntil time.Duration
}

// usage is what clients do at a node.
type usage struct {
	// leaving keeps clients away.
	leaving bool
	busy    map[*service.Client]int
}

// caller is a client with its past.
type caller struct {
	*service.Client
	past *big.Int
	// token is "" without a session.
	token string
}

func (c *caller) call(ctx context.Context, o op, w kv.Write) (Response, error) {
	r, err := o.Call(ctx, c.Client, Request{w, c.token})
	if err == nil && c.token != "" {
		c.token = r.Token
	}
	return r, err
}

const reflectsPast = "a read reflects its past"

// A blind deletion of unknown outcome excuses any loss, so only one key gets those.
const blindlyDeleted = "d"

var (
	sharedKeys = []string{"a", "a/a", "b", "c", blindlyDeleted}
	prefixes   = []string{"", "", "a", "a/", "b", bulkPrefix + "05", "z"}
)

func pick[T any](c *service.Client, from ...T) T { return from[c.Rand().IntN(len(from))] }

func (w *workload) usage(id machine.NodeID) *usage {
	if w.nodes[id] == nil {
		w.nodes[id] = &usage{busy: map[*service.Client]int{}}
	}
	return w.nodes[id]
}

// admit returns a call that stays away from leaving nodes, as the manual demands.
func (w *workload) admit(f service.Call) service.Call {
	return func(ctx context.Context, c *service.Client) error {
		u := w.usage(c.ID)
		if u.leaving {
			return errors.New("the node is leaving")
		}
		u.busy[c]++
		err := f(ctx, c)
		u.busy[c]--
		return err
	}
}

// drain sends clients only to members. It fails while another node has a call in progress.
func (w *workload) drain(members replicated.Peers) (err error) {
	for _, id := range slices.Sorted(maps.Keys(w.nodes)) {
		u := w.nodes[id]
		if u.leaving = members[id] == ""; u.leaving && u.busy[w.Client(id)] > 0 {
			err = fmt.Errorf("node %d has a call in progress", id)
		}
	}
	return err
}

// operate lists keys, or reads one, or replaces or deletes what it reads, or writes
// without reading.
func (w *workload) operate(ctx context.Context, c *caller, read, list op) error {
	if bulkKeys(w.Settings) > 0 && w.bulks < bulkCalls && c.Rand().IntN(16) == 0 {
		w.bulk(ctx, c.Client)
	}
	next := &write{Write: kv.Write{Key: pick(c.Client, sharedKeys...)}}
	switch kind := c.Rand().IntN(20); kind {
	case 0, 1:
		return w.list(ctx, c, list, pick(c.Client, prefixes...))
	case 2, 3:
		next.Blind, next.Delete = true, next.Key == blindlyDeleted && kind == 2
	case 4: // adds a sibling
	default:
		var err error
		if next.read, next.Context, err = w.read(ctx, c, read, next.Key); err != nil || kind < 11 {
			return err
		}
		if kind == 11 {
			return w.misuse(ctx, c, next.Context)
		}
		next.Delete = kind < 15
	}
	return w.write(ctx, c, next, pick(c.Client, 0, 0, 0, 0, 0, 0, 100, 3000))
}

// read returns the values of a key, and their context.
func (w *workload) read(ctx context.Context, c *caller, read op, key string) ([]*write, string, error) {
	past := new(big.Int).Set(c.past)
	r, err := c.call(ctx, read, kv.Write{Key: key})
	if err != nil {
		return nil, "", w.ReadOnly("Read", err)
	}
	found, err := w.explain(key, r.Values, past)
	if err != nil {
		w.Failf(reflectsPast, "%s: %v", c.Name, err)
	}
	w.Logf("%s: read %s: %v", c.Name, key, found)
	c.past.Or(c.past, past)
	if w.reads++; len(found) > 1 {
		w.conflicts++
	}
	return found, r.Context, err
}

func (w *workload) list(ctx context.Context, c *caller, list op, prefix string) error {
	past := new(big.Int).Set(c.past)
	r, err := c.call(ctx, list, kv.Write{Key: prefix})
	if err != nil {
		return w.ReadOnly("Keys", err)
	}
	if err := w.explainKeys(prefix, r.Keys, past); err != nil {
		w.Failf(reflectsPast, "%s: %v", c.Name, err)
	}
	return nil
}

func (w *workload) write(ctx context.Context, c *caller, next *write, size int) error {
	next.at = c.ID
	w.begin(next, size, c.past)
	begun := w.Elapsed()
	_, err := c.call(ctx, Write, next.Write)
	w.Logf("%s: write %v to %s (blind %v, delete %v, replaces %v): %v", c.Name, next, next.Key, next.Blind, next.Delete, next.read, err)
	switch {
	case err == nil:
		next.acknowledged = true
		if begun >= w.weakUntil {
			c.past.SetBit(c.past, next.number, 1)
		}
		w.confirm(next)
	case w.NotApplied("Write", err):
		if next.refused = err; next.durable {
			w.Failf(service.NotAppliedIsTrue, "write %v was read, and then returns: %v", next, err)
		}
	}
	return err
}

// misuse makes a write that must be refused: with the context of another key, with
// a malformed one, or with too long a key.
func (w *workload) misuse(ctx context.Context, c *caller, foreign string) error {
	bad := kv.Write{Key: "misused", Context: pick(c.Client, foreign, foreign, "nonsense", "")}
	if bad.Context == "" {
		bad.Key = strings.Repeat("k", w.maxKey+1)
	}
	if _, err := c.call(ctx, Write, bad); !errors.Is(err, service.ErrNoResponse) && !w.NotApplied("Write", err) {
		w.Failf(service.APIContract, "%s does not refuse a key of %d bytes with the context %q: %v", c.Name, len(bad.Key), bad.Context, err)
	}
	return nil
}

const (
	probePrefix = "probe/"
	// probeKeys is enough keys that an overload stays below the limit of siblings.
	probeKeys = 8
	// probeBytes is enough that a batch of writes costs more than a single one.
	probeBytes = 1000
)

// probes returns those that write and read some keys.
func (w *workload) probes(keys []string, needs func(*service.Client) []service.Quorum) []service.Probe {
	return []service.Probe{
		{Name: "Write", Needs: needs, Leaderless: true, Call: func(ctx context.Context, c *service.Client) error {
			return w.write(ctx, w.plain(c), &write{Write: kv.Write{Key: pick(c, keys...), Blind: true}}, probeBytes)
		}},
		{Name: "Read", Needs: needs, Leaderless: true, Call: func(ctx context.Context, c *service.Client) error {
			_, _, err := w.read(ctx, w.plain(c), Read, pick(c, keys...))
			return err
		}},
	}
}

func (w *workload) listProbe(name string, list op, needs func(*service.Client) []service.Quorum) service.Probe {
	return service.Probe{Name: name, Needs: needs, Leaderless: true, Call: func(ctx context.Context, c *service.Client) error {
		return w.list(ctx, w.plain(c), list, probePrefix)
	}}
}

// fill continues where an earlier call has failed.
func (w *workload) fill(ctx context.Context, c *service.Client, bytes, size int) error {
	for size = min(size, w.maxValue); w.filled*size < bytes; w.filled++ {
		if err := w.write(ctx, w.plain(c), &write{Write: kv.Write{Key: fmt.Sprint("fill/", w.filled), Blind: true}}, size); err != nil {
			return err
		}
	}
	return nil
}

// fetch reads the first value of fill.
func (w *workload) fetch(ctx context.Context, c *service.Client) error {
	_, _, err := w.read(ctx, w.plain(c), Read, "fill/0")
	return err
}

// converged returns the existing keys if the nodes have the same values in the same
// order, and those reflect all required writes.
func (w *workload) converged(nodes []machine.NodeID) ([]string, error) {
	required := w.required()
	exists := map[string]bool{}
	for _, key := range w.keys {
		if !sampled(key) {
			continue
		}
		values, err := w.unanimous(nodes, Read, key, func(r Response) []string { return r.Values })
		if err == nil {
			_, err = w.explain(key, values, required)
		}
		if err != nil {
			return nil, err
		}
		exists[key] = len(values) > 0
	}
	live, err := w.unanimous(nodes, listKeys, "", func(r Response) []string { return r.Keys })
	if err != nil {
		return nil, err
	}
	for _, key := range w.keys {
		if sampled(key) && exists[key] != slices.Contains(live, key) {
			return nil, fmt.Errorf("key %s has a value: %t, but Keys says otherwise", key, exists[key])
		}
	}
	return live, w.explainKeys("", live, required)
}

// unanimous returns a part of the response to a new session, if it is equal at all nodes.
func (w *workload) unanimous(nodes []machine.NodeID, o op, key string, part func(Response) []string) (first []string, _ error) {
	for i, id := range nodes {
		if err := w.At(id, func(ctx context.Context, c *service.Client) error {
			r, err := o.Call(ctx, c, Request{kv.Write{Key: key}, emptyToken})
			if err := w.refusedAmong(key, r.Values); err != nil { // a retry must not hide it
				w.Failf(reflectsPast, "%s: %v", c.Name, err)
			}
			if i == 0 {
				first = part(r)
			}
			if err == nil && !slices.Equal(first, part(r)) {
				here, there := difference.Printed(part(r), first)
				return fmt.Errorf("the nodes differ: %q has %s, but %s at node %d", key, here, there, nodes[0])
			}
			return err
		}); err != nil {
			return nil, err
		}
	}
	return first, nil
}

var emptyToken = new(kv.Session).Token()

// settle records that the nodes have converged.
func (w *workload) settle() {
	for _, old := range w.writes {
		old.settled = old.durable
	}
}

func (w *workload) outcomes() (acknowledged, unknown int) {
	for _, old := range w.writes {
		if old.acknowledged {
			acknowledged++
		} else if old.refused == nil {
			unknown++
		}
	}
	return acknowledged, unknown
}
