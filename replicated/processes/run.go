package processes

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/ledger"
	"github.com/tenet-go/tenet/linearizability/history"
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

// stateBytes is the size of a snapshot, so that faults can hit its writing and transfer.
const stateBytes = 300 << 10

// run is a run in progress.
type run struct {
	Options
	report  *Report
	cluster *processtest.Cluster
	tls     *credentials
	work    *ledger.Workload
	// recorder has the calls that are not checked yet, or is nil.
	recorder *history.Recorder
}

// Run runs a cluster under faults. It returns an error if it cannot run the
// cluster or the context ends; the report then covers the time until the error.
// All processes have exited when Run returns.
func Run(ctx context.Context, o Options) (*Report, error) {
	o.Time, o.Round = cmp.Or(o.Time, 15*time.Second), cmp.Or(o.Round, time.Minute)
	r := &run{Options: o, report: &Report{Seed: o.Seed}}
	return r.report, r.perform(ctx, processtest.Options{Nodes: nodeCount, Ready: faultrun.HealthRequest}, r.rounds)
}

// perform runs a script on a new cluster, and fills in the report.
func (r *run) perform(ctx context.Context, o processtest.Options, script func(context.Context, faultrun.Stage) error) error {
	o.Program, o.Seed, o.Dir = string(cmp.Or(r.Log, Raft)), r.Seed, r.Dir
	seen, err := processtest.Run(ctx, o, func(ctx context.Context, c *processtest.Cluster) (err error) {
		r.cluster = c
		if r.tls, err = newCredentials(c.Dir); err != nil {
			return err
		}
		var scriptErr error
		err = faultrun.Drive(ctx, c, r.describe(), settings(), func(ctx context.Context, s faultrun.Stage) { scriptErr = script(ctx, s) })
		return errors.Join(err, scriptErr, r.checkHistory(ctx))
	})
	r.report.Faults, r.report.Violation, r.report.Evidence = seen.Faults, seen.Violation, seen.Evidence
	return err
}

// describe returns the service with the calls that cross the boundary of a process,
// and with clients that have certificates.
func (r *run) describe() *service.Description {
	d := *ledger.Description
	d.New = func(run *service.Run) *service.Workload {
		r.work = ledger.New(run)
		return r.work.Hooks()
	}
	d.Dial = func(ctx context.Context, p *service.Process) (service.Remote, error) {
		dropLater(p.Config.Peers)
		p.Config.Cluster, p.Config.TLS = clusterName, r.tls.TLS
		return ledger.Description.Dial(ctx, p)
	}
	return &d
}

// begin starts the first nodes, fills their state, and returns the clients outside.
func (r *run) begin(ctx context.Context, s faultrun.Stage) (clients []*service.Client) {
	r.recorder = r.work.Record()
	for _, m := range r.cluster.Members[:nodeCount] {
		s.Block(func() { m.Start(ctx) })
	}
	for range remoteClients {
		clients = append(clients, s.Connect(ctx))
	}
	s.Eventually(func() error {
		return s.In(clients[0], processtest.HealTime, func(ctx context.Context, c *service.Client) error {
			return s.Workload.Fill(ctx, c, stateBytes, stateBytes/6)
		})
	})
	return clients
}

// rounds is the script of Run.
func (r *run) rounds(ctx context.Context, s faultrun.Stage) error {
	decks := r.cluster.Decks(
		[]processtest.Fault{processtest.Kill, processtest.PowerFailure, processtest.Pause, processtest.FullDisk, processtest.RollingRestart},
		[]processtest.Fault{processtest.OneWayPartition, processtest.Partition, processtest.SlowLink, {Name: "new certificates", Do: r.tls.replace}},
	)
	r.begin(ctx, s)
	if r.Progress != nil {
		s.Go(func() { r.showProgress(s) })
	}
	if r.sabotage != nil {
		s.Go(func() { r.sabotage(r.cluster) })
	}
	for left := r.Time; left > 0 && r.report.Undecided == ""; left -= r.Round {
		r.cluster.Note("a round begins")
		r.recorder = r.work.Record()
		s.Round(ctx, min(left, r.Round), decks)
		if err := r.checkHistory(ctx); err != nil || ctx.Err() != nil {
			return err
		}
	}
	return nil
}

func (r *run) showProgress(s faultrun.Stage) {
	for ; !s.Killed(); s.Sleep(200 * time.Millisecond) {
		operations, _ := r.work.Counts()
		s.Block(func() { r.Progress(r.cluster.Elapsed(), int64(operations)) })
	}
}

// checkHistory checks the recorded calls again, with the checker of any history. The
// results of reads are rebuilt from the ledger, so this check is not independent of it.
// It saves the calls after a violation.
func (r *run) checkHistory(ctx context.Context) (err error) {
	if r.recorder == nil {
		return nil
	}
	r.report.Operations, r.report.Unknown = r.work.Counts()
	r.report.Undecided, err = checkList(ctx, r.cluster, r.recorder.History())
	r.recorder = nil
	return err
}
