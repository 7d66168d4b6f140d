package main

import (
	"context"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestMain(m *testing.M) {
	runIfNode()
	m.Run()
}

func brief(out io.Writer) *bench { return &bench{out: out, turns: 1, turn: 50 * time.Millisecond} }

func TestSpreadTellsMethodsApart(t *testing.T) {
	keys := keyNames(20_000)
	for _, m := range methods {
		s, err := m.spread(0, 9, keys)
		require.NoError(t, err)
		require.InDelta(t, 1.1, s.fullest, 0.15, m.name)
		joined, left := 1.0, 1.0
		switch m.name {
		case "go-jump": // the 4 nodes after the one that leaves get other numbers
			left = 5
		case "hash modulo nodes":
			joined, left = 9, 8
		}
		require.InDelta(t, joined, s.joined, 0.4, m.name)
		require.InDelta(t, left, s.left, 0.4, m.name)
	}
}

func TestStoresDoTheWork(t *testing.T) {
	for _, k := range []consistency{eventually, causally, strongly} {
		t.Run(k.name, func(t *testing.T) {
			t.Parallel()
			ctx, out := t.Context(), &strings.Builder{}
			require.NoError(t, k.with(ctx, t.TempDir(), setup{nodes: 3, segmentBytes: 1 << 20}, func(s *store) error {
				require.NoError(t, s.fill(ctx, 100))
				for _, call := range []func(context.Context, node, int) error{s.get, s.put, s.get} {
					_, err := brief(out).measure(ctx, s.load(4, call))
					require.NoError(t, err)
				}
				require.Greater(t, s.totals().bytes, uint64(2*100*len(value)), "each value goes to two other nodes")
				require.NoError(t, brief(out).watch(ctx, s))
				require.Contains(t, out.String(), "| 3 | "+k.name+" | 100 |")

				s.keys = []string{"missing"}
				require.ErrorContains(t, s.get(ctx, s.nodes[0], 0), "expected the one that was put")
				return nil
			}))
		})
	}
}

// With the build tag "peers" this includes etcd and TiKV's mock.
func TestBanksPassTheAudit(t *testing.T) {
	for _, k := range bankKinds() {
		t.Run(k.name, func(t *testing.T) {
			t.Parallel()
			require.NoError(t, k.with(t.Context(), t.TempDir(), func(l *ledger) error {
				s, err := brief(io.Discard).measure(t.Context(), transfers{clients: 4, hot: 2}.on(l))
				require.EqualValues(t, s.calls, l.commits.Load())
				return err
			}))
		})
	}
}

// halfBank writes only one of the two keys.
type halfBank struct {
	sync.Map
	written int
}

func (b *halfBank) update(_ context.Context, keys [2]string, change func([2]string) [2]string) (int, error) {
	var values [2]string
	old, _ := b.Load(keys[b.written])
	values[b.written], _ = old.(string)
	b.Store(keys[b.written], change(values)[b.written])
	return 1, nil
}

func (*halfBank) Close() error { return nil }

func TestTheAuditFindsHalfATransfer(t *testing.T) {
	for written, want := range []string{"1 transfers have taken 1 and given 0", "1 transfers have taken 0 and given 1"} {
		l := &ledger{bank: &halfBank{written: written}}
		require.NoError(t, l.transfer(t.Context(), 1, 2))
		require.EqualError(t, l.audit(t.Context()), want)
	}
}

func TestProcessesDoTheWork(t *testing.T) {
	ctx, c := t.Context(), nodeConfig{Factor: 3, Keys: 100, Shards: 1}
	require.NoError(t, (&bench{dir: t.TempDir()}).withProcesses(ctx, 4, c, func(ps processes) error {
		require.EventuallyWithT(t, func(t *assert.CollectT) { // a follower may lag
			keys, err := ps.keys(ctx)
			require.NoError(t, err)
			require.ElementsMatch(t, []int{0, 100, 100, 100}, keys)
		}, patience, poll)
		s, err := ps.turn(ctx, order{Clients: 2, Rate: 100, Turn: 50 * time.Millisecond})
		require.NoError(t, err)
		require.GreaterOrEqual(t, s.calls, 4*2)
		r, err := ps[0].do(ctx, order{Split: true})
		require.NoError(t, err)
		require.Len(t, r.Layout.Shards, 2)
		require.NotEmpty(t, r.Latencies[0])
		return nil
	}))
}

func TestAFixedRateReportsTheMedianCPU(t *testing.T) {
	turn := func(calls int, cpu time.Duration) sample { return sample{calls: calls, took: time.Second, cpu: cpu} }
	turns := []sample{turn(99, time.Second), turn(100, 9*time.Second), turn(101, 2*time.Second)}
	require.Equal(t, 100, (&order{}).middle(turns).calls)
	require.Equal(t, 101, (&order{Rate: 100}).middle(turns).calls)
}

func TestOnlySkipsOtherSystems(t *testing.T) {
	var out strings.Builder
	b := brief(&out)
	b.only = "no such system"
	require.NoError(t, b.run(t.Context(), []string{"reads", "growth", "handoff"}))
	require.NotRegexp(t, `\| \d`, out.String())
}

func TestBadArguments(t *testing.T) {
	require.ErrorContains(t, brief(io.Discard).run(t.Context(), []string{"ring", "rung"}), `no part is called "rung"`)
	require.ErrorContains(t, (&bench{}).run(t.Context(), nil), "expected at least one turn")
}
