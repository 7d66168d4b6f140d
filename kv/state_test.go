package kv_test

import (
	"bytes"
	"io"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/selftest/kvdraw"
	"github.com/tenet-go/tenet/kv"
)

func decoded(t require.TestingT, s string) kv.Answer {
	a, err := kv.DecodeAnswer(s)
	require.NoError(t, err)
	return a
}

func image(t require.TestingT, s io.WriterTo) []byte {
	var b bytes.Buffer
	n, err := s.WriteTo(&b)
	require.NoError(t, err)
	require.EqualValues(t, b.Len(), n)
	return b.Bytes()
}

func drawSpan(t *rapid.T) kv.Span { return kvdraw.Span(t) }

func drawOp(t *rapid.T, m *reference) kv.Op { return kvdraw.Op(t, m.revision) }

func drawTxn(t *rapid.T, m *reference) *kv.Txn { return kvdraw.Txn(t, m.revision) }

func drawCommand(t *rapid.T, m *reference) kv.Command { return kvdraw.Command(t, m.tick, m.revision) }

// TestStateIsTheReference also has snapshots that are written later than they were
// taken, and a state that is replaced by a restored one.
func TestStateIsTheReference(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s, m := kv.NewState(), &reference{tick: 1, revision: 1}
		var snapshot io.WriterTo
		var then []byte
		for range rapid.IntRange(1, 40).Draw(t, "commands") {
			c := drawCommand(t, m)
			apply := func() kv.Answer { return decoded(t, s.Apply(0, c.Encode())) }
			if txn, is := c.Do.(*kv.Txn); is && rapid.Bool().Draw(t, "without encoding") {
				c = kv.Command{Do: txn}
				apply = func() kv.Answer {
					before := c.Encode()
					a := s.Transact(txn)
					require.Equal(t, before, c.Encode())
					return a
				}
			}
			if c.Check() != nil {
				require.Equal(t, kv.Malformed, apply().Outcome)
				continue
			}
			want := m.apply(c)
			require.Equal(t, want, apply(), "%+v", c)
			if txn, is := c.Do.(*kv.Txn); is && txn.ReadOnly() {
				require.Equal(t, want, s.Look(txn))
			}
			kv.Audit(t, s)
			switch rapid.IntRange(0, 9).Draw(t, "snapshot") {
			case 0:
				then, snapshot = image(t, s.Snapshot()), s.Snapshot()
			case 1:
				restored := kv.NewState()
				require.NoError(t, restored.Restore(bytes.NewReader(image(t, s.Snapshot()))))
				require.Equal(t, image(t, s.Snapshot()), image(t, restored.Snapshot()))
				require.Equal(t, s.Usage(), restored.Usage(), "all replicas refuse the same")
				s = restored
				kv.Audit(t, s)
			}
			if o := drawOp(t, m); o.Kind == kv.KindGet {
				got := decoded(t, s.Query(o.Question()))
				require.Equal(t, s.Get(o), got)
				if o.Revision == 0 || o.Revision >= m.compacted && o.Revision <= m.revision {
					require.Equal(t, []kv.Result{m.get(o, m.revision)}, got.Results)
				} else {
					require.Error(t, got.Err())
				}
			}
			ask := kv.Changes{drawSpan(t), rapid.Uint64Range(m.compacted, m.revision+1).Draw(t, "from"), true}
			changes, before := m.told(ask)
			require.Equal(t, []kv.Result{{Pairs: changes}, {Pairs: before}}, decoded(t, s.Query(ask.Encode())).Results)
		}
		if snapshot != nil {
			require.Equal(t, then, image(t, snapshot))
		}
	})
}

// The count is a metric of the process, which must not fall.
func TestRestoreKeepsTheCountOfPuts(t *testing.T) {
	s := kv.NewState()
	require.NoError(t, put(s, "a", "1"))
	require.NoError(t, s.Restore(bytes.NewReader(image(t, kv.NewState().Snapshot()))))
	require.EqualValues(t, 1, s.Puts())
}
