package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	recording "go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	etcdmodel "go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/kv/server"
	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/model"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

var faultTime = flag.Duration("faults", 4*time.Second, "how long TestFaults has faults")

var logs = []string{"raft", "multipaxos"}

func TestMain(m *testing.M) {
	for _, name := range logs {
		processtest.Register(name, func(s *processtest.Settings) (processtest.Node, error) { return startNode(s, name) })
	}
	processtest.Main()
	m.Run()
}

// socket is where a node takes clients, in all its lives.
func socket(dir string, id machine.NodeID) string {
	return filepath.Join(dir, fmt.Sprintf("%d.sock", id))
}

type node struct{ *server.Server }

func startNode(s *processtest.Settings, log string) (processtest.Node, error) {
	at := socket(s.Dir, s.ID)
	_ = os.Remove(at) // what a killed process has left
	started, err := server.Start(context.Background(), server.Config{
		Listener: must(net.Listen("unix", at)), Endpoints: replicated.Peers{s.ID: at}, Progress: 100 * time.Millisecond,
		Node: replicated.Config{
			ID: s.ID, Listen: s.Listen, Peers: s.Peers, Logger: s.Logger, Folder: s.Folder, Network: s.Network,
			Log: must(replicated.LogNamed(log)), ElectionTimeout: 300 * time.Millisecond, SnapshotBytes: 16 << 10, SegmentBytes: 256 << 10,
		},
	})
	return node{started}, err
}

func (n node) Ask(ctx context.Context, _ string) (string, error) { return "", n.Ready(ctx) }
func (n node) Done() <-chan struct{}                             { return n.Node().Done() }
func (n node) Err() error                                        { return n.Node().Err() }

// TestFaults runs three servers as processes under faults. The clients of etcd's
// robustness tests record what they see. Our checker judges that, and so do those
// tests: by Porcupine with their model, and by their rules for watches.
//
// The faults are kills, pauses, partitions, power loss and full disks, on Raft and
// on Multi-Paxos. No lease expires, because etcd's model has no time. Both checkers
// must also detect three injected anomalies, and etcd's rules for reads of old
// revisions must hold.
func TestFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("left out with -short: it runs processes for some seconds")
	}
	for i, name := range logs {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var r record
			seen, err := processtest.Run(t.Context(), processtest.Options{Program: name, Nodes: nodes, Ready: "ready", Seed: *seed + uint64(i)}, func(ctx context.Context, c *processtest.Cluster) error {
				if err := r.suffer(ctx, c); err != nil {
					c.Violate("%v", err)
				} else if ours, theirs := r.judge(t, c.Dir); ours != engine.Valid || theirs.Error() != nil || theirs.Watch.Status != validate.Success {
					c.Violate("our checker: %v; etcd's: %v", ours, theirs.Error())
				}
				return nil
			})
			if errors.Is(err, processtest.ErrUnsupported) {
				t.Skip(err)
			}
			require.NoError(t, err)
			require.Empty(t, seen.Violation, "see %s", seen.Evidence)
			t.Logf("faults: %v; successful requests: %v", seen.Faults, r.succeeded())

			// The checkers can fail. The numbers are those of the operations of prologue.
			ops := r.reports[0].KeyValue
			for name, falsify := range map[string]func([]porcupine.Operation){
				"a stale read": func(ops []porcupine.Operation) { ops[3].Output = ops[0].Output },
				"a revocation of another lease": func(ops []porcupine.Operation) {
					ops[4].Input = etcdmodel.EtcdRequest{Type: etcdmodel.LeaseRevoke, LeaseRevoke: &etcdmodel.LeaseRevokeRequest{LeaseID: 1}}
				},
				"a read of a compacted revision": func(ops []porcupine.Operation) { ops[7].Output = ops[5].Output },
			} {
				r.reports[0].KeyValue = slices.Clone(ops)
				falsify(r.reports[0].KeyValue)
				ours, theirs := r.judge(t, t.TempDir())
				require.Equal(t, engine.Invalid, ours, name)
				require.Equal(t, validate.Failure, theirs.Linearization.Status, name)
			}
		})
	}
}

// record is what clients saw, and the changes that the store has in the end.
type record struct {
	reports []report.ClientReport
	changes []etcdmodel.EtcdRequest
	granted []int64 // the leases in changes
	// followed is the last revision in changes. No compaction goes beyond it.
	followed atomic.Int64
}

func (r *record) suffer(ctx context.Context, c *processtest.Cluster) error {
	ctx, cancel := context.WithTimeout(ctx, *faultTime+3*processtest.HealTime)
	defer cancel()
	c.Start(ctx)
	clients := recording.NewSet(identity.NewIDProvider(), time.Now())
	defer clients.Close()
	var endpoints []string
	for _, m := range c.Members {
		endpoints = append(endpoints, "unix://"+socket(c.Dir, m.ID))
	}
	following, stop := context.WithCancel(ctx)
	var follower sync.WaitGroup
	defer follower.Wait()
	defer stop()
	follower.Go(func() { r.follow(following, endpoints) })
	if err := r.prologue(ctx, must(clients.NewClient(endpoints))); err != nil {
		return err
	}
	var working []func(context.Context)
	for i := range 2 * nodes {
		w := &worker{RecordingClient: must(clients.NewClient(endpoints[i%nodes:][:1])), Rand: c.Random(uint64(100 + i)), followed: &r.followed}
		watcher := must(clients.NewClient(endpoints[i%nodes:]))
		working = append(working, w.work, func(ctx context.Context) { keepWatching(ctx, watcher, "a"[:i%2]) })
	}
	c.Suffer(ctx, *faultTime, c.AllDecks(), working...)
	last := must(clients.NewClient(endpoints))
	end, err := last.Get(ctx, "a", clientv3.WithRange("z"))
	if err != nil {
		return fmt.Errorf("the faults are over, and a read fails: %w", err)
	}
	err = r.await(ctx, end.Header.Revision)
	stop()
	follower.Wait()
	r.reports = clients.Reports()
	r.dropLost()
	r.addUncertainCompactions()
	return err
}

// prologue makes eight requests before the faults, among them one of each type.
func (r *record) prologue(ctx context.Context, c *recording.RecordingClient) error {
	if _, err := c.Get(ctx, "a"); err != nil {
		return err
	}
	lease, err := c.LeaseGrant(ctx, leaseTTL)
	if err != nil {
		return err
	}
	err = errors.Join(failure(c.PutWithLease(ctx, "a", "first", int64(lease.ID))), failure(c.Get(ctx, "a")), failure(c.LeaseRevoke(ctx, int64(lease.ID))),
		failure(c.Get(ctx, "a", clientv3.WithRev(2))), r.await(ctx, 3), failure(c.Compact(ctx, 3)))
	_, _ = c.Get(ctx, "a", clientv3.WithRev(2)) // it is recorded
	return err
}

// await waits until follow has read a revision.
func (r *record) await(ctx context.Context, revision int64) error {
	for r.followed.Load() < revision {
		if processtest.Sleep(ctx, 10*time.Millisecond); ctx.Err() != nil {
			return fmt.Errorf("a watch has delivered revision %d, expected %d", r.followed.Load(), revision)
		}
	}
	return nil
}

// keepWatching resumes at the compacted revision whenever a compaction ends the watch.
func keepWatching(ctx context.Context, c *recording.RecordingClient, prefix string) {
	for from := int64(1); ctx.Err() == nil; {
		for response := range c.Watch(ctx, prefix, from, true, true, true) {
			if from = max(from, response.CompactRevision); rand.IntN(10) == 0 {
				_ = c.RequestProgress(ctx) // it fails with the server
			}
		}
	}
}

func failure[T any](_ T, err error) error { return err }

// follow reads the history of the store, where etcd's tests read its log.
func (r *record) follow(ctx context.Context, endpoints []string) {
	conn := must(dial(endpoints...))
	defer func() { _ = conn.Close() }()
	for response := range conn.Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(1), clientv3.WithPrevKV()) {
		for events := response.Events; len(events) > 0; {
			revision, n := events[0].Kv.ModRevision, 1
			for n < len(events) && events[n].Kv.ModRevision == revision {
				n++
			}
			r.addRevision(events[:n])
			r.followed.Store(revision)
			events = events[n:]
		}
	}
}

// addRevision adds the requests behind the events of a revision. Only a revocation
// begins with a delete.
func (r *record) addRevision(events []*clientv3.Event) {
	if e := events[0]; e.Type == clientv3.EventTypeDelete {
		r.changes = append(r.changes, etcdmodel.EtcdRequest{Type: etcdmodel.LeaseRevoke, LeaseRevoke: &etcdmodel.LeaseRevokeRequest{LeaseID: e.PrevKv.GetLease()}})
		return
	}
	txn := &etcdmodel.TxnRequest{}
	for _, e := range events {
		key, lease := string(e.Kv.Key), e.Kv.Lease
		op := etcdmodel.EtcdOperation{Type: etcdmodel.DeleteOperation, Delete: etcdmodel.DeleteOptions{Key: key}}
		if e.Type == clientv3.EventTypePut {
			op = etcdmodel.EtcdOperation{Type: etcdmodel.PutOperation, Put: etcdmodel.PutOptions{Key: key, Value: etcdmodel.ToValueOrHash(string(e.Kv.Value)), LeaseID: lease}}
		}
		if lease != 0 && !slices.Contains(r.granted, lease) {
			r.granted = append(r.granted, lease)
			r.changes = append(r.changes, etcdmodel.EtcdRequest{Type: etcdmodel.LeaseGrant, LeaseGrant: &etcdmodel.LeaseGrantRequest{LeaseID: lease}})
		}
		txn.OperationsOnSuccess = append(txn.OperationsOnSuccess, op)
	}
	r.changes = append(r.changes, etcdmodel.EtcdRequest{Type: etcdmodel.Txn, Txn: txn})
}

// addUncertainCompactions lists each compaction without a response as a change.
// Events do not show whether it happened, and etcd's checker would assume that it
// did not. Now it considers both.
func (r *record) addUncertainCompactions() {
	for _, client := range r.reports {
		for _, op := range client.KeyValue {
			if request := op.Input.(etcdmodel.EtcdRequest); request.Compact != nil && op.Output.(etcdmodel.MaybeEtcdResponse).Error != "" {
				r.changes = append(r.changes, request)
			}
		}
	}
}

// succeeded counts the successful requests of each type.
func (r *record) succeeded() map[etcdmodel.RequestType]int {
	counts := map[etcdmodel.RequestType]int{}
	for _, client := range r.reports {
		for _, op := range client.KeyValue {
			if response := op.Output.(etcdmodel.MaybeEtcdResponse); response.Error == "" && response.ClientError == "" {
				counts[op.Input.(etcdmodel.EtcdRequest).Type]++
			}
		}
	}
	return counts
}

// dropLost removes the transactions without an answer whose values the store has
// never had. Each would double the work of the checkers. This hides nothing: if
// anybody has seen one of them, the history is not linearizable without it.
func (r *record) dropLost() {
	put := map[etcdmodel.PutOptions]bool{}
	for _, change := range r.changes {
		if change.Txn == nil {
			continue
		}
		for _, op := range change.Txn.OperationsOnSuccess {
			put[op.Put] = op.Type == etcdmodel.PutOperation
		}
	}
	for i := range r.reports {
		r.reports[i].KeyValue = slices.DeleteFunc(r.reports[i].KeyValue, func(op porcupine.Operation) bool {
			txn := op.Input.(etcdmodel.EtcdRequest).Txn
			return txn != nil && op.Output.(etcdmodel.MaybeEtcdResponse).Error != "" &&
				!slices.ContainsFunc(txn.AllOperations(), func(o etcdmodel.EtcdOperation) bool { return put[o.Put] })
		})
	}
}

// judge writes the history into a folder, as "tenet history check" reads it.
func (r *record) judge(t *testing.T, dir string) (ours engine.Outcome, theirs validate.RobustnessResult) {
	events := 0
	for _, client := range r.reports {
		if events += client.WatchEventCount(); len(client.KeyValue) > 0 {
			folder := filepath.Join(dir, fmt.Sprint("client-", client.ClientID))
			var lines []byte
			for _, op := range client.KeyValue {
				lines = fmt.Appendf(lines, "%s\n", must(json.Marshal(op)))
			}
			require.NoError(t, os.Mkdir(folder, 0o700))
			require.NoError(t, os.WriteFile(filepath.Join(folder, "operations.json"), lines, 0o600))
		}
	}
	h, _, err := format.Open(t.Context(), dir, format.Options{})
	require.NoError(t, err)
	v := must(linearizability.Check(t.Context(), must(model.New("etcd", model.Options{})), h, linearizability.Options{Timeout: 3 * time.Minute}))
	theirs = validate.ValidateAndReturnVisualize(zap.NewNop(), validate.Config{}, r.reports, r.changes, 3*time.Minute)
	if v.Outcome == engine.Valid {
		t.Logf("%d operations (%d answered), %d revisions, %d events told; ours: %v; Porcupine: %v; watches: %v; old revisions: %v",
			v.Operations, v.Known, r.followed.Load(), events, v.Outcome, theirs.Linearization.Result, theirs.Watch, theirs.Serializable)
	}
	return v.Outcome, theirs
}

// worker reads and changes four keys at one server. Each transaction puts a value
// of its own, by which dropLost knows it.
type worker struct {
	*recording.RecordingClient
	*rand.Rand
	followed *atomic.Int64
	lease    int64 // or 0
}

func (w *worker) work(ctx context.Context) {
	for n := 0; ctx.Err() == nil; n++ {
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		_ = w.step(limited, fmt.Sprintf("%d.%d", w.ID, n)) // it is recorded
		cancel()
		processtest.Sleep(ctx, processtest.Between(w.Rand, 0, 20*time.Millisecond))
	}
}

func (w *worker) step(ctx context.Context, value string) error {
	i := w.IntN(4)
	key, other := "abcd"[i:i+1], "bcda"[i:i+1]
	read, err := w.Get(ctx, key, clientv3.WithRange("z"))
	if err != nil {
		return err
	}
	switch w.IntN(8) {
	case 0:
		return failure(w.Range(ctx, "a", "z", max(1, read.Header.Revision-w.Int64N(30)), 0, false))
	case 1:
		return failure(w.Txn(ctx).Then(clientv3.OpGet(key), clientv3.OpGet(other)).Commit())
	case 2:
		return failure(w.Put(ctx, key, value))
	case 3:
		return failure(w.Compact(ctx, max(1, w.followed.Load()-w.Int64N(30))))
	case 4, 5:
		return w.useLease(ctx, key, other, value)
	}
	revision := int64(0)
	if len(read.Kvs) > 0 && string(read.Kvs[0].Key) == key {
		revision = read.Kvs[0].ModRevision
	}
	return failure(w.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(key), "=", revision)).
		Then(clientv3.OpPut(key, value), clientv3.OpDelete(other)).Else(clientv3.OpGet(key), clientv3.OpPut(other, value)).Commit())
}

// useLease attaches two keys to the worker's lease, and may then revoke it. No
// lease expires, since etcd's model has no time.
func (w *worker) useLease(ctx context.Context, key, other, value string) error {
	if w.lease == 0 {
		granted, err := w.LeaseGrant(ctx, leaseTTL)
		if err != nil {
			return err
		}
		w.lease = int64(granted.ID)
	}
	for _, key := range []string{key, other} {
		if _, err := w.PutWithLease(ctx, key, value, w.lease); err != nil {
			return err
		}
	}
	if w.IntN(2) == 0 {
		return nil
	}
	defer func() { w.lease = 0 }()
	return failure(w.LeaseRevoke(ctx, w.lease))
}
