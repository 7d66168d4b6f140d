package processes

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/processtest"
	workloads "github.com/tenet-go/tenet/internal/harness/lists"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/replicated"
)

// ErrUnsupported means that this system has no signals for pausing processes.
var ErrUnsupported = processtest.ErrUnsupported

// Options configure [Run].
type Options struct {
	// Log is the replicated log that the nodes run. "" means Raft.
	Log Log
	// Seed determines the faults.
	Seed uint64
	// Time is how long faults are injected. 0 means 15 s.
	Time time.Duration
	// Round divides Time. After each round the faults heal, all clients must be
	// served, and their history is checked. 0 means 1 minute.
	Round time.Duration
	// Dir is where Run creates the cluster's directory. "" means os.TempDir.
	Dir string
	// Progress, if not nil, is called periodically.
	Progress func(elapsed time.Duration, operations int64)

	sabotage func(*processtest.Cluster) // for tests, when the clients have begun
}

// Report is the result of [Run].
type Report struct {
	Seed uint64
	// Operations counts the client operations, and Unknown those with unknown
	// outcome.
	Operations, Unknown int
	// Faults counts the injected faults by name.
	Faults map[string]int
	// Violation describes the check that failed, or is "". After a violation,
	// Evidence is the directory with the fault log (faults.log), the logs and data
	// of the nodes, and the client history (history.edn), which
	// "tenet history check --model list" reads.
	Violation string
	Evidence  string
	// Undecided is why the checker could not decide whether a history is
	// linearizable, or is "". Evidence is set in that case too.
	Undecided string
}

// remoteClients is the number of clients outside of the cluster. Each node has
// one more client.
const remoteClients = 3

// run is a run in progress.
type run struct {
	Options
	report  *Report
	cluster *processtest.Cluster
	tls     *credentials
	decks   []*processtest.Deck
	remotes []remote
	last    atomic.Int64 // element
}

// Run runs a cluster under faults. It returns an error if it cannot run the
// cluster or the context ends; the report then covers the time until the error.
// All processes have exited when Run returns.
func Run(ctx context.Context, o Options) (*Report, error) {
	o.Time, o.Round = cmp.Or(o.Time, 15*time.Second), cmp.Or(o.Round, time.Minute)
	r := &run{Options: o, report: &Report{Seed: o.Seed}}
	seen, err := processtest.Run(ctx, processtest.Options{Program: string(cmp.Or(o.Log, Raft)), Nodes: nodeCount, Ready: question("0"), Seed: o.Seed, Dir: o.Dir}, r.in)
	r.report.Faults, r.report.Violation, r.report.Evidence = seen.Faults, seen.Violation, seen.Evidence
	return r.report, err
}

// in runs all rounds on a cluster, until the first violation.
func (r *run) in(ctx context.Context, c *processtest.Cluster) (err error) {
	r.cluster = c
	if r.tls, err = newCredentials(c.Dir); err != nil {
		return err
	}
	r.decks = c.Decks(
		[]processtest.Fault{processtest.Kill, processtest.PowerFailure, processtest.Pause, processtest.FullDisk, processtest.RollingRestart},
		[]processtest.Fault{processtest.OneWayPartition, processtest.Partition, processtest.SlowLink, {Name: "new certificates", Do: r.tls.replace}},
	)
	c.Start(ctx)
	defer r.hangUp()
	if err := r.dial(ctx); err != nil {
		return err
	}
	for left := r.Time; left > 0 && ctx.Err() == nil && r.report.Undecided == ""; left -= r.Round {
		if err := r.round(ctx, min(left, r.Round)); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) dial(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, processtest.HealTime)
	defer cancel()
	var addresses []string
	for _, m := range r.cluster.Members[:nodeCount] {
		addresses = append(addresses, m.Address())
	}
	for range remoteClients {
		c, err := replicated.Dial(ctx, addresses, replicated.ClientConfig{Cluster: clusterName, TLS: r.tls.TLS})
		if err != nil {
			if ctx.Err() != nil {
				r.cluster.Violate("a client found no node within %v: %v", processtest.HealTime, err)
			}
			return err
		}
		r.remotes = append(r.remotes, remote{c})
	}
	return nil
}

func (r *run) hangUp() {
	for _, c := range r.remotes {
		_ = c.Close()
	}
}

// round injects faults for d, heals them, and checks the client history.
func (r *run) round(ctx context.Context, d time.Duration) error {
	w := &workload{timeout: operationTime, recorder: history.NewRecorder(), last: &r.last, first: listOf(r.last.Load()) + 1}
	r.last.Store(w.first*listLength - 1)
	all := r.clients(w)
	r.cluster.Note("a round begins")
	working := []func(context.Context){func(ctx context.Context) { r.showProgress(ctx, w) }}
	for _, c := range all {
		working = append(working, c.run)
	}
	if r.sabotage != nil {
		working = append(working, func(context.Context) { r.sabotage(r.cluster) })
	}
	r.cluster.Suffer(ctx, d, r.decks, working...)
	if ctx.Err() == nil {
		r.recover(ctx, w, all)
	}
	return r.check(ctx, w.recorder.History())
}

func (r *run) clients(w *workload) []*client {
	var callers []caller
	for _, c := range r.remotes {
		callers = append(callers, c)
	}
	for _, m := range r.cluster.Members {
		callers = append(callers, local{m})
	}
	all := make([]*client, len(callers))
	for i, c := range callers {
		all[i] = &client{workload: w, caller: c, record: w.recorder.Client(), random: r.cluster.Random(uint64(100 + i))}
	}
	return all
}

func (r *run) showProgress(ctx context.Context, w *workload) {
	if r.Progress == nil {
		return
	}
	before := int64(r.report.Operations)
	for ctx.Err() == nil {
		r.Progress(r.cluster.Elapsed(), before+w.done.Load())
		processtest.Sleep(ctx, 200*time.Millisecond)
	}
}

// recover waits until each client is served again. The first client reads all
// lists, so that lost elements are noticed, and then drops them.
func (r *run) recover(ctx context.Context, w *workload, all []*client) {
	begin := time.Now()
	for i, c := range all {
		tries := []func(context.Context) error{c.append}
		if i == 0 {
			for list := w.first; list <= listOf(w.last.Load()); list++ {
				tries = append(tries, func(ctx context.Context) error { return c.read(ctx, list) })
			}
			tries = append(tries, func(ctx context.Context) error { return c.caller.do(ctx, dropBefore(w.first)) })
		}
		for _, try := range tries {
			if err := processtest.Await(ctx, processtest.HealTime-time.Since(begin), try); err != nil {
				r.cluster.Violate("%v after all faults healed: client %d of %d is not served: %v", processtest.HealTime, i+1, len(all), err)
			}
			if ctx.Err() != nil {
				return
			}
		}
	}
	r.cluster.Note("all clients are served, after %v", time.Since(begin).Round(time.Millisecond))
}

// check counts a history and checks that it is linearizable.
func (r *run) check(ctx context.Context, h *history.History) (err error) {
	r.report.Operations += len(h.Operations)
	r.report.Unknown += workloads.Unknown(h)
	r.report.Undecided, err = workloads.Check(ctx, r.cluster, h)
	return err
}
