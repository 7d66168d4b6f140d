//go:build extended

package kvtest

import (
	"context"
	"iter"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/harness/service"
	kvservice "github.com/tenet-go/tenet/internal/harness/services/kv"
	"github.com/tenet-go/tenet/kv"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

// inject registers a program whose nodes have a faulty store.
func inject(name string, wrap func(kvservice.Store) kvservice.Store) string {
	d := *kvservice.Description
	d.Start = func(p *service.Process) (service.Node, error) {
		started, err := kvservice.Description.Start(p)
		if err != nil {
			return nil, err
		}
		n := started.(kvservice.Node)
		n.Store = wrap(n.Store)
		return n, nil
	}
	return describe(name, &d).Program
}

type repeating struct{ kvservice.Store }

func (s repeating) Txn(ctx context.Context, t kv.Txn) (kv.Answer, error) {
	if a, err := s.Store.Txn(ctx, t); err != nil {
		return a, err
	}
	return s.Store.Txn(ctx, t)
}

type skipping struct{ kvservice.Store }

func (s skipping) Watch(ctx context.Context, span kv.Span, from uint64) iter.Seq2[kv.Change, error] {
	if from != 0 {
		from++
	}
	return s.Store.Watch(ctx, span, from)
}

// Each run ends with its violation.
var processBugs = []faultruntest.Bug{
	{
		Program: inject("a transaction is applied twice", func(s kvservice.Store) kvservice.Store { return repeating{s} }),
		Time:    time.Minute, Violation: "are applied",
	},
	{
		Program: inject("a watch skips a revision", func(s kvservice.Store) kvservice.Store { return skipping{s} }),
		Time:    time.Minute, Violation: "watches have no gaps|the entry from Watch",
	},
}

// TestProcesses has hardly any faults: tenet verify kv has them.
func TestProcesses(t *testing.T) {
	t.Parallel()
	c := processes
	c.Time = 100 * time.Millisecond
	r := faultruntest.Run(t.Context(), t, c, evidence.Options{Seed: 1})
	require.Equal(t, evidence.Holds, r.Outcome, r.Details)
	require.Contains(t, r.Result, "watched without a gap")
}

func TestProcessesUnderFaults(t *testing.T) { faultruntest.Holds(t, processes, processes.Time) }

func TestProcessesWithBugs(t *testing.T) {
	t.Parallel()
	faultruntest.Finds(t, processes, 1, processBugs...)
}
