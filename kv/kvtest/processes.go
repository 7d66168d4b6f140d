package kvtest

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/digits"
	"github.com/tenet-go/tenet/internal/harness/lists"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
)

// processes is the store as it runs in production. Clients append to lists by
// compare-and-set, and read them at leader and followers. A watcher asks another
// node for each revision, and compacts right behind itself.
func processes(program string) lists.Workload {
	return lists.Workload{Program: program, Nodes: 3, Things: "keys", Time: 3 * time.Second, Begin: newWatcher}
}

// program is what the processes run.
var program = processtest.Register("kv", start)

func start(s *processtest.Settings) (processtest.Node, error) {
	service := client.NewService()
	n, err := replicated.Start(context.Background(), service, replicated.Config{
		ID: s.ID, Cluster: "tenet verify", Listen: s.Listen, Peers: s.Peers, Folder: s.Folder, Network: s.Network, Logger: s.Logger,
		ElectionTimeout: 200 * time.Millisecond, SnapshotBytes: 8 << 10, SegmentBytes: 64 << 10, // so that nodes start from snapshots
	})
	if err != nil {
		return nil, err
	}
	return &process{n, client.New(service.At(n)), make(chan struct{}, 1)}, nil
}

// process is a node in its process.
type process struct {
	*replicated.Node
	store *client.Store
	// updating has a value during an update: see lists.List.
	updating chan struct{}
}

// The verbs of the watcher's requests, whose number is a revision.
const askWatch, askCompact, askRevision = "watch", "compact", "revision"

// Ask implements processtest.Node.
func (p *process) Ask(ctx context.Context, request string) (string, error) {
	verb, which, number, err := lists.Parse(request)
	if err != nil {
		return "", err
	}
	switch verb {
	case askWatch:
		for change, err := range p.store.Watch(ctx, everything, uint64(number)) {
			return string(must(json.Marshal(change))), err
		}
	case askCompact:
		_, err := p.store.Do(ctx, kv.Compact{Revision: uint64(number)})
		return "", err
	case askRevision:
		answer, err := p.store.Get(ctx, kv.Get(everything), 0)
		return strconv.FormatUint(answer.Revision, 10), err
	}
	return lists.Serve(ctx, list{kv.In[[]int64](p.store, ""), strconv.Itoa(which), p.updating}, verb, number, replicated.ErrUnknown)
}

// list is a key as a lists.List.
type list struct {
	all      *kv.Map[[]int64]
	key      string
	updating chan struct{}
}

func (l list) Read(ctx context.Context) ([]int64, error) {
	e, err := l.all.Get(ctx, l.key)
	return e.Value, err
}

func (l list) Update(ctx context.Context, f func([]int64) ([]int64, error)) error {
	l.updating <- struct{}{}
	defer func() { <-l.updating }()
	_, err := l.all.Update(ctx, l.key, f)
	return err
}

// watcher must be told each revision once, and each must follow from the one
// before.
type watcher struct {
	cluster  *processtest.Cluster
	random   *rand.Rand
	revision uint64
	pairs    map[string]kv.Pair
}

func newWatcher(_ context.Context, c *processtest.Cluster) lists.Beside {
	return &watcher{c, c.Random(99), 1, map[string]kv.Pair{}}
}

func (w *watcher) ask(ctx context.Context, verb string, revision uint64) (string, error) {
	return w.cluster.Members[w.random.IntN(len(w.cluster.Members))].Ask(ctx, lists.Request(verb, 1, int64(revision)))
}

// next takes the next revision from any node.
func (w *watcher) next(ctx context.Context) error {
	answer, err := w.ask(ctx, askWatch, w.revision+1)
	if err != nil {
		return fmt.Errorf("the watcher did not receive revision %d: %w", w.revision+1, err)
	}
	var c kv.Change
	if json.Unmarshal([]byte(answer), &c) != nil || c.Revision != w.revision+1 || len(c.Pairs) != 1 || !follows(w.pairs[c.Pairs[0].Key], c.Pairs[0]) {
		w.cluster.Violate("after revision %d the watcher was told %.200s", w.revision, answer)
		return context.Canceled
	}
	w.revision, w.pairs[c.Pairs[0].Key] = c.Revision, c.Pairs[0]
	if w.revision%32 == 0 {
		_, _ = w.ask(ctx, askCompact, w.revision+1) // refused if that revision is not there yet
	}
	return nil
}

// follows reports whether a list was emptied, or continues the one before.
func follows(before, after kv.Pair) bool {
	const empty = "null"
	return after.Version == before.Version+1 &&
		(before.Value == empty || after.Value == empty || strings.HasPrefix(after.Value, strings.TrimSuffix(before.Value, "]")+","))
}

// Work implements lists.Beside.
func (w *watcher) Work(ctx context.Context) {
	for ctx.Err() == nil {
		soon, cancel := context.WithTimeout(ctx, 100*time.Millisecond) // the node may be cut off
		if w.next(soon) != nil {
			processtest.Sleep(ctx, 10*time.Millisecond)
		}
		cancel()
	}
}

// Settle implements lists.Beside: the watcher comes to the last revision.
func (w *watcher) Settle(ctx context.Context) error {
	answer, err := w.ask(ctx, askRevision, 0)
	if err != nil {
		return fmt.Errorf("the revision cannot be read: %w", err)
	}
	last, err := strconv.ParseUint(answer, 10, 64)
	if last < w.revision {
		w.cluster.Violate("the watcher was told revision %d, and then the store has revision %s", w.revision, answer)
	}
	for err == nil && w.revision < last {
		err = w.next(ctx)
	}
	return err
}

func (w *watcher) String() string {
	return fmt.Sprintf("%s revisions watched without a gap", digits.Grouped(int(w.revision-1)))
}
