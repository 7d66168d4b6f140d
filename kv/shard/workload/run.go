package workload

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/transaction"
	"github.com/tenet-go/tenet/linearizability/transaction/explain"
	"github.com/tenet-go/tenet/linearizability/transaction/proof"
)

// Run holds all workloads and their recorded histories.
type Run struct {
	workloads []*workload
	unknown   error

	mu sync.Mutex
	// audited is what an audit has found wrong, or "".
	audited string
}

// New returns a run. Runs on the same store need different rounds, which keep
// their keys apart. unknown is the error of a request that may take effect;
// every other error means that it has none.
func New(round int, unknown error) *Run {
	r := &Run{workloads: workloads(), unknown: unknown}
	for _, w := range r.workloads {
		w.round, w.recorder = round, history.NewRecorder()
	}
	return r
}

// Client issues the transactions of one workload sequentially.
type Client struct {
	run      *Run
	workload *workload
	random   *rand.Rand
	record   *history.Client
}

// Clients returns one more client for each workload.
func (r *Run) Clients(random *rand.Rand) (all []*Client) {
	for _, w := range r.workloads {
		all = append(all, &Client{r, w, rand.New(rand.NewPCG(random.Uint64(), 0)), w.recorder.Client()})
	}
	return all
}

// Try generates a transaction and passes it to ask, which must deliver it to
// [Serve] on some node. It returns the error of ask.
func (c *Client) Try(ask func(request string) (answer string, err error)) error {
	w := c.workload
	r := w.draw(w, c.random, w.requests.Add(1))
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	c.record.Invoke("txn", history.Nil, w.value(r.Steps))
	answer, err := ask(string(text))
	var done request
	if err == nil {
		err = json.Unmarshal([]byte(answer), &done)
	}
	switch {
	case errors.Is(err, c.run.unknown):
		c.record.Info()
	case err != nil:
		c.record.Fail(history.Nil)
	default:
		c.record.OK(w.value(done.Steps))
	}
	if wrong := audit(done.Steps); wrong != "" {
		c.run.mu.Lock()
		defer c.run.mu.Unlock()
		c.run.audited = wrong
	}
	return err
}

// Verdict is the result of checking one workload.
type Verdict struct {
	// Workload is the workload's name, and History is its recorded history.
	Workload string
	History  *history.History
	// Done counts the completed transactions, and Unknown those with an unknown
	// outcome.
	Done, Unknown int
	// Outcome reports whether the history is strictly serializable. If it is not
	// Valid, Why gives the reason.
	Outcome engine.Outcome
	Why     string

	vacuous bool
}

// Vacuous reports whether the outcome is undecided only because no transaction
// succeeded, or none that reads, or none that writes.
func (v *Verdict) Vacuous() bool { return v.vacuous }

// Check checks the history of each workload. All clients must have stopped.
func (r *Run) Check(ctx context.Context) ([]Verdict, error) {
	var all []Verdict
	for _, w := range r.workloads {
		v, err := w.check(ctx)
		if err != nil {
			return nil, fmt.Errorf("workload %s: %w", w.name, err)
		}
		if w.name == "bank" && r.audited != "" {
			v.Outcome, v.Why = engine.Invalid, r.audited+"\n"+v.Why
		}
		all = append(all, v)
	}
	return all, nil
}

func (w *workload) check(ctx context.Context) (Verdict, error) {
	v := Verdict{Workload: w.name, History: w.recorder.History()}
	for i := range v.History.Operations {
		switch op := &v.History.Operations[i]; op.Status {
		case history.OK:
			op.Input = op.Output // without the writes that it has declined
			v.Done++
		case history.Info:
			v.Unknown++
		case history.Fail:
		}
	}
	v.History.Readings = "initial=default" // a value that no client wrote is a violation
	found, err := transaction.Check(ctx, v.History, transaction.Options{Model: w.model, OnlyLevel: true, Timeout: time.Minute})
	if err != nil {
		return v, err
	}
	v.Outcome, v.Why = found.Outcome, found.Why
	v.vacuous = found.Vacuous()
	switch {
	case v.Done == 0:
		v.Outcome, v.Why = engine.Undecided, "no transaction was answered"
	case v.Outcome == engine.Valid && !found.Certified:
		v.Outcome = engine.Undecided
	case v.Outcome == engine.Invalid && len(found.Findings) > 0:
		var why strings.Builder
		err = explain.Text(&why, found.History, []proof.Finding{found.Findings[0].Finding}, 0)
		v.Why = why.String()
	}
	return v, err
}
