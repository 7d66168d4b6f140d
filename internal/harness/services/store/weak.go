package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// weakKeys are the keys of one weak consistency. Each has one writer, with a session
// of its own. The services causal and eventual check concurrent writers.
type weakKeys struct {
	*service.Run
	level kv.Consistency
	// sloppy says that a read may miss any write until the key has spread.
	sloppy bool
	keys   []*weakKey
	named  int // how many names are used up
	// leaving is that of the workload, and lost has the nodes whose data is gone.
	leaving map[machine.NodeID]time.Duration
	lost    []machine.NodeID
	// ring is that of ringNodes.
	ring      *ring.Ring
	ringNodes []machine.NodeID
	// last is a write with the token and context of the last read, and outdated
	// was the last before a restore.
	last, outdated weakRequest
	// sessions are for causal keys: see sessions.go.
	sessions [sessionCount]session
}

type weakKey struct {
	name   string
	writer machine.NodeID // or 0 outside the cluster
	// states has the sorted values at first, and after each write that was not refused.
	states [][]string
	// acknowledged is the index of the state that the writer knows of, and spread of
	// the one that all nodes had in a check.
	acknowledged, spread int
	// transient says that the writer's node was joining or leaving.
	transient bool
	token     string // of the writer's session
}

type weakRequest struct {
	Level kv.Consistency
	Token string
	Write kv.Write
}

type weakResponse struct {
	Token string
	Found kv.Siblings
}

// newWeakOp returns an operation that runs in the session of its request.
func newWeakOp(name string, run func(context.Context, kv.Weak, kv.Write) (kv.Siblings, error)) service.Op[weakRequest, weakResponse] {
	return service.NewOp(name, func(ctx context.Context, h *handle, r weakRequest) (weakResponse, error) {
		session := resume(r.Token)
		found, err := run(kv.WithSession(ctx, session), h.api.Weak(r.Level), r.Write)
		return weakResponse{session.Token(), found}, err
	})
}

func resume(token string) *kv.Session {
	session := new(kv.Session)
	if err := session.Resume(token); err != nil {
		panic(err) // it is from Session.Token
	}
	return session
}

var (
	weakRead = newWeakOp("store.Weak.Read", func(ctx context.Context, keys kv.Weak, w kv.Write) (kv.Siblings, error) {
		return keys.Read(ctx, w.Key)
	})
	weakWrite = newWeakOp("store.Weak.Write", func(ctx context.Context, keys kv.Weak, w kv.Write) (kv.Siblings, error) {
		return kv.Siblings{}, keys.Write(ctx, w)
	})
	weakList = newWeakOp("store.Weak.Keys", func(ctx context.Context, keys kv.Weak, w kv.Write) (kv.Siblings, error) {
		names, err := keys.Keys(ctx, w.Key)
		return kv.Siblings{Values: names}, err
	})
)

// newName returns an unused name. Both consistencies use the same ones.
func (k *weakKeys) newName() string {
	k.named++
	return "key" + strconv.Itoa(k.named)
}

// operate reads a recent key, or creates one and may change it.
func (k *weakKeys) operate(ctx context.Context, c *service.Client) error {
	if len(k.keys) > 0 && k.Rand().IntN(2) == 0 {
		_, err := k.read(ctx, c, pick(k.Run, k.keys[max(len(k.keys)-8, 0):]...))
		return err
	}
	key, found, err := k.create(ctx, c, k.newName())
	if err != nil || len(found.Values) == 0 || k.sloppy {
		return err
	}
	value := pick(k.Run, "", "short", strings.Repeat("long", 100))
	switch k.Rand().IntN(8) {
	case 0:
		return k.write(ctx, c, key, kv.Write{Value: value}, k.level.String(), value)
	case 1:
		return k.write(ctx, c, key, kv.Write{Value: value, Context: found.Context}, value)
	case 2:
		return k.write(ctx, c, key, kv.Write{Value: value, Blind: true}, value)
	case 3:
		return k.write(ctx, c, key, kv.Write{Delete: true, Context: found.Context})
	}
	return nil
}

// create writes a new key, and reads it.
func (k *weakKeys) create(ctx context.Context, c *service.Client, name string) (key *weakKey, found kv.Siblings, err error) {
	key = &weakKey{name: name, writer: c.ID, states: [][]string{nil}}
	k.keys = append(k.keys, key)
	if err = k.write(ctx, c, key, kv.Write{Value: k.level.String()}, k.level.String()); err == nil {
		found, err = k.read(ctx, c, key)
	}
	return key, found, err
}

// writeWhileLeaving creates keys in quick succession, for longer than a removal takes.
func (k *weakKeys) writeWhileLeaving(c *service.Client) {
	ctx, cancel := c.WithTimeout(c.Stopping, 20*time.Second)
	defer cancel()
	for ; ctx.Err() == nil && !k.Calm(); c.Linger(ctx, 100*time.Millisecond) {
		_, _, _ = k.create(ctx, c, k.newName()) // the key has its outcome
	}
}

// write makes a write that leaves these values.
func (k *weakKeys) write(ctx context.Context, c *service.Client, key *weakKey, write kv.Write, values ...string) error {
	slices.Sort(values)
	write.Key, key.states = key.name, append(key.states, values)
	r, err := weakWrite.Call(ctx, c, weakRequest{k.level, key.token, write})
	k.Logf("%s: write %d of the %v %s: %v", c.Name, len(key.states)-1, k.level, key.name, err)
	if k.NotApplied("Write", err) {
		key.states = key.states[:len(key.states)-1]
	}
	if err != nil {
		return err
	}
	key.acknowledged, key.token = len(key.states)-1, r.Token
	_, leaves := k.leaving[c.ID]
	key.transient = c.ID != 0 && (leaves || !slices.Contains(k.Members(), c.ID))
	return nil
}

// read reads a key in its writer's session. It must see the acknowledged writes,
// unless the quorums are sloppy.
func (k *weakKeys) read(ctx context.Context, c *service.Client, key *weakKey) (kv.Siblings, error) {
	least := key.acknowledged
	if k.sloppy {
		least = 0
	}
	r, err := weakRead.Call(ctx, c, weakRequest{k.level, key.token, kv.Write{Key: key.name}})
	if err != nil {
		return r.Found, err
	}
	if wrong := k.explain(key, r.Found.Values, least); wrong != nil {
		k.Failf("a read sees an acknowledged write", "at %s, %v", c.Name, wrong)
	}
	if len(r.Found.Values) > 0 {
		k.last = weakRequest{k.level, r.Token, kv.Write{Key: key.name, Context: r.Found.Context, Delete: true}}
	}
	return r.Found, nil
}

// rejectOutdated demands that a restored store rejects the contexts and tokens of the lost one.
func (k *weakKeys) rejectOutdated(ctx context.Context, c *service.Client) error {
	if k.outdated == (weakRequest{}) {
		return nil
	}
	if _, err := weakWrite.Call(ctx, c, weakRequest{Level: k.level, Write: k.outdated.Write}); err == nil {
		k.Failf(service.APIContract, "%s accepts a context of the %v %s from before the restore", c.Name, k.level, k.outdated.Write.Key)
	}
	if _, err := weakRead.Call(ctx, c, k.outdated); k.level == kv.Causal && !errors.Is(err, kv.ErrToken) {
		return errors.Join(errors.New("a token from before the restore does not cause ErrToken"), err)
	}
	return nil
}

// kept returns the index of the oldest state that a key may have: a write that
// only one node has is lost with that node's data.
func (k *weakKeys) kept(key *weakKey) int {
	if k.level == kv.Eventual && (k.sloppy || k.Int("nodes") == 1) && len(k.lost) > 0 { // there is one replica
		return 0
	}
	if k.level == kv.Causal && slices.ContainsFunc(k.lost, key.mayBeFrom) {
		return key.spread
	}
	return key.acknowledged
}

// mayBeFrom reports whether a node may have accepted a causal key.
func (key *weakKey) mayBeFrom(id machine.NodeID) bool {
	if key.writer != 0 {
		return key.writer == id
	}
	for node := range resume(key.token).Seen().All() {
		if uint32(node) == uint32(id) { // a restored store uses the upper half
			return true
		}
	}
	return false
}

// explain returns an error unless values are a state of a key, from least on.
func (k *weakKeys) explain(key *weakKey, values []string, least int) error {
	values = slices.Sorted(slices.Values(values))
	allowed := key.states[min(least, k.kept(key)):]
	if slices.ContainsFunc(allowed, func(state []string) bool { return slices.Equal(state, values) }) {
		return nil
	}
	return fmt.Errorf("the %v %s, written %s, has %.12q, expected one of %.12q", k.level, key.name, k.origin(key), values, allowed)
}

func (k *weakKeys) origin(key *weakKey) string {
	switch {
	case key.writer == 0:
		return "from outside"
	case key.transient:
		return fmt.Sprintf("in node %d while it was joining or leaving", key.writer)
	case !slices.Contains(k.Serving(), key.writer):
		return fmt.Sprintf("in node %d, which is gone", key.writer)
	}
	return fmt.Sprint("in node ", key.writer)
}

// check demands all acknowledged writes at each node, and none that was refused.
// Those of nodes that are gone, joining or leaving come last, and so hide no others.
// They get less time, since the nodes have caught up by then.
func (k *weakKeys) check() {
	var steady, orphaned, transient []*weakKey
	// A member that runs and does not serve may be unable to pass its causal writes on.
	stranded := slices.DeleteFunc(k.Members(), func(id machine.NodeID) bool { return k.Client(id) == nil || slices.Contains(k.Serving(), id) })
	for _, key := range k.keys {
		switch {
		case k.level == kv.Causal && slices.ContainsFunc(stranded, key.mayBeFrom):
		case key.transient:
			transient = append(transient, key)
		case key.writer != 0 && !slices.Contains(k.Serving(), key.writer):
			orphaned = append(orphaned, key)
		default:
			steady = append(steady, key)
		}
	}
	k.converge(steady, k.Patience)
	k.converge(orphaned, k.Patience/6)
	k.converge(transient, k.Patience/6)
	if k.level == kv.Causal {
		k.checkSessions()
	}
}

func (k *weakKeys) converge(keys []*weakKey, bound time.Duration) {
	if len(keys) == 0 {
		return
	}
	wrong := map[*weakKey]bool{}
	err := k.Within(bound, func() error {
		return k.Everywhere(func(ctx context.Context, c *service.Client) error { return k.compare(ctx, c, keys, wrong) })
	})
	if err != nil {
		k.Failf("acknowledged writes reach all nodes", "after %v: %v", bound, err)
	}
	for _, key := range keys {
		key.spread = k.kept(key)
	}
}

// compare lists the keys at a node. It reads a sample, and each key that is
// listed or missing against expectation, or was wrong in an earlier attempt.
func (k *weakKeys) compare(ctx context.Context, c *service.Client, keys []*weakKey, wrong map[*weakKey]bool) error {
	list, err := weakList.Call(ctx, c, weakRequest{Level: k.level, Write: kv.Write{Key: pick(k.Run, "", "key")}})
	if err != nil && k.level == kv.Eventual && !k.canList() {
		return k.compareServed(ctx, c, keys, wrong)
	} else if err != nil {
		return err
	}
	for _, key := range keys {
		_, listed := slices.BinarySearch(list.Found.Values, key.name)
		plausible := slices.ContainsFunc(key.states[k.kept(key):], func(state []string) bool { return listed == (len(state) > 0) })
		if plausible && !wrong[key] && k.Rand().IntN(len(keys)) >= sampledKeys && (k.level == kv.Eventual && !k.sloppy || key.spread == key.acknowledged) {
			continue
		}
		values, err := k.compareKey(ctx, c, key, wrong)
		if err != nil {
			return err
		}
		if !plausible {
			return fmt.Errorf("the list of %v keys is wrong about %s, which has %.12q", k.level, key.name, values)
		}
	}
	return nil
}

// sampledKeys is about how many keys a comparison reads without a reason.
const sampledKeys = 12

// compareServed is compare while eventual keys cannot be listed. It samples the
// partitions that have a quorum.
func (k *weakKeys) compareServed(ctx context.Context, c *service.Client, keys []*weakKey, wrong map[*weakKey]bool) error {
	for _, key := range keys {
		if k.hasQuorum(k.currentRing().Partition(key.name)) && (wrong[key] || k.Rand().IntN(len(keys)) < sampledKeys) {
			if _, err := k.compareKey(ctx, c, key, wrong); err != nil {
				return err
			}
		}
	}
	return nil
}

func (k *weakKeys) compareKey(ctx context.Context, c *service.Client, key *weakKey, wrong map[*weakKey]bool) ([]string, error) {
	r, err := weakRead.Call(ctx, c, weakRequest{Level: k.level, Write: kv.Write{Key: key.name}})
	if err = cmp.Or(err, k.explain(key, r.Found.Values, key.acknowledged)); err != nil {
		wrong[key] = true
	}
	return r.Found.Values, err
}

// canList reports whether each partition has a quorum. Scenarios keep only that
// of the probes.
func (k *weakKeys) canList() bool {
	for p := range k.currentRing().Partitions() {
		if !k.hasQuorum(p) {
			return false
		}
	}
	return true
}

func (k *weakKeys) hasQuorum(partition int) bool {
	q := service.Majority(k.currentRing().Owners(partition))
	return len(slices.DeleteFunc(slices.Clone(q.Nodes), func(id machine.NodeID) bool { return !slices.Contains(k.Serving(), id) })) >= q.Count
}

// probe creates a key. An eventual one is in partition 0.
func (k *weakKeys) probe() service.Probe {
	return service.Probe{Name: fmt.Sprintf("a weak call (%v)", k.level), Needs: k.needs, Leaderless: true, Call: func(ctx context.Context, c *service.Client) error {
		name := k.newName()
		for r := k.currentRing(); k.level == kv.Eventual && r.Partition(name) != 0; {
			name = k.newName()
		}
		_, _, err := k.create(ctx, c, name)
		return err
	}}
}

func (k *weakKeys) needs(c *service.Client) []service.Quorum {
	switch {
	case k.level == kv.Eventual:
		return []service.Quorum{service.Majority(k.currentRing().Owners(0))}
	case c.ID == 0:
		return []service.Quorum{{Nodes: k.Members(), Count: 1}}
	}
	return service.OwnNode(c)
}

func (k *weakKeys) currentRing() *ring.Ring {
	if slices.Equal(k.ringNodes, k.Members()) {
		return k.ring
	}
	var config ring.Config
	for _, id := range k.Members() {
		config.Nodes = append(config.Nodes, ring.Node{ID: id})
	}
	r, err := ring.New(config)
	if err != nil {
		panic(err) // there are members
	}
	k.ring, k.ringNodes = r, k.Members()
	return r
}

// ringIsRedundant demands that the eventual keys have left the nodes that do not serve,
// if enough others remain.
func (w *workload) ringIsRedundant(context.Context, *service.Client) error {
	if len(w.Serving()) < ring.DefaultReplicas {
		return nil
	}
	return w.Everywhere(func(ctx context.Context, c *service.Client) error {
		var problems string
		c.Block(func() { problems = strings.Join(handleOf(c).node.Health(ctx).Problems, "; ") })
		owns := func(id machine.NodeID) bool {
			return !strings.Contains(problems, fmt.Sprintf("node %d is presumed dead", id))
		}
		if slices.ContainsFunc(w.notServing(w.Members()), owns) || strings.Contains(problems, "partitions") {
			return fmt.Errorf("eventual keys lack copies: %s", problems)
		}
		return nil
	})
}
