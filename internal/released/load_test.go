package released

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
	"github.com/tenet-go/tenet/replicated"
)

// httpLog is a client.Log at an address and path of a node program.
type httpLog string

func (l httpLog) Do(ctx context.Context, command string) (string, error) {
	return l.post(ctx, "/do", command)
}

func (l httpLog) Query(ctx context.Context, query string) (string, error) {
	return l.post(ctx, "/query", query)
}

func (l httpLog) post(ctx context.Context, path, body string) (string, error) {
	response, err := http.DefaultClient.Do(must(http.NewRequestWithContext(ctx, http.MethodPost, "http://"+string(l)+path, strings.NewReader(body))))
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	result, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", response.Status, result)
	}
	return string(result), err
}

// load is the clients of a rolling upgrade. Each one alternates between reading
// a key and writing a unique value to it.
type load struct {
	recorder     *history.Recorder
	rounds       []*atomic.Int64 // with a successful read and write, by client
	acknowledged sync.Map        // values and their revisions
	stop         func()
}

var loadKey = kv.Span{Key: "key"}

// startLoad starts a client on remote, whose session spans the whole upgrade,
// and two in each process: on its node, and on its version's replicated.Client.
func startLoad(t *testing.T, remote client.Log, addresses replicated.Peers) *load {
	logs := []client.Log{remote}
	for _, id := range addresses.IDs() {
		logs = append(logs, httpLog(addresses[id]+"/local"), httpLog(addresses[id]+"/remote"))
	}
	var clients sync.WaitGroup
	var stopped atomic.Bool
	l := &load{recorder: history.NewRecorder(), stop: func() {
		stopped.Store(true)
		clients.Wait()
	}}
	t.Cleanup(l.stop)
	for i, log := range logs {
		store, record, rounds := client.New(log), l.recorder.Client(), new(atomic.Int64)
		l.rounds = append(l.rounds, rounds)
		clients.Go(func() {
			for n := 0; !stopped.Load(); n++ {
				if l.round(t.Context(), store, record, fmt.Sprintf("%d.%d", i, n)) {
					rounds.Add(1)
				}
				time.Sleep(5 * time.Millisecond)
			}
		})
	}
	return l
}

// round reads first, so that a node that is down causes few writes with an
// unknown outcome.
func (l *load) round(ctx context.Context, store *client.Store, record *history.Client, value string) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	record.Invoke("read", history.Nil, history.Nil)
	a, err := store.Get(ctx, kv.Get(loadKey), 0)
	switch {
	case err != nil:
		record.Fail(history.Nil)
		return false
	case len(a.Results[0].Pairs) == 0:
		record.OK(history.Nil)
	default:
		record.OK(history.String(a.Results[0].Pairs[0].Value))
	}
	record.Invoke("write", history.Nil, history.String(value))
	if a, err = store.Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put(loadKey.Key, value)}}); err != nil {
		record.Info()
		return false
	}
	record.OK(history.String(value))
	l.acknowledged.Store(value, a.Revision)
	return true
}

// progress waits until each client has completed 5 more rounds.
func (l *load) progress(ctx context.Context) error {
	var goals []int64
	for _, rounds := range l.rounds {
		goals = append(goals, rounds.Load()+5)
	}
	for i, rounds := range l.rounds {
		for ; rounds.Load() < goals[i]; time.Sleep(5 * time.Millisecond) {
			if ctx.Err() != nil {
				return fmt.Errorf("client %d makes no progress", i)
			}
		}
	}
	return nil
}

// check stops the clients. Their history must be linearizable, and each node
// must have no write twice, and each acknowledged one at its revision.
func (l *load) check(t *testing.T, addresses replicated.Peers) {
	l.stop()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	h := l.recorder.History()
	verdict := must(linearizability.Check(ctx, must(model.New("register", model.Options{})), h, linearizability.Options{}))
	require.Equal(t, engine.Valid, verdict.Outcome, "%+v", verdict)

	writes := 0
	for id, address := range addresses {
		store := client.New(httpLog(address + "/local"))
		last := must(store.Get(ctx, kv.Get(loadKey), 0)).Revision
		revisions := map[any]uint64{}
		for change, err := range store.Watch(ctx, loadKey, 2) {
			require.NoError(t, err)
			value := change.Pairs[0].Value
			require.Zero(t, revisions[value], "node %d applied write %s twice", id, value)
			if revisions[value] = change.Revision; change.Revision >= last {
				break
			}
		}
		for value, revision := range l.acknowledged.Range {
			require.Equal(t, revision, revisions[value], "the revision of write %s at node %d", value, id)
		}
		writes = len(revisions)
	}
	t.Logf("%d operations are linearizable; all nodes have %d writes, none lost or doubled", len(h.Operations), writes)
}
