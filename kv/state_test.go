package kv_test

import (
	"bytes"
	"io"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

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

var keys = rapid.StringOfN(rapid.RuneFrom([]rune("abcd")), 1, 3, -1)

func drawSpan(t *rapid.T) kv.Span {
	from := keys.Draw(t, "key")
	return kv.Span{from, rapid.SampledFrom([]string{"", "", kv.Last, from + "~", "c", "a"}).Draw(t, "end")}
}

func drawOp(t *rapid.T, m *reference) kv.Op {
	switch rapid.SampledFrom([]kv.Kind{kv.KindGet, kv.KindPut, kv.KindPut, kv.KindPut, kv.KindDelete, kv.KindTxn}).Draw(t, "kind") {
	case kv.KindTxn:
		return kv.Nested(*drawTxn(t, m))
	case kv.KindGet:
		o := kv.Get(drawSpan(t))
		o.Limit, o.Without = rapid.Uint64Range(0, 2).Draw(t, "limit"), rapid.SampledFrom([]kv.Without{0, 0, 1, 2}).Draw(t, "without")
		if rapid.Bool().Draw(t, "old") {
			o.Revision = rapid.Uint64Range(0, m.revision+1).Draw(t, "revision")
		}
		return o
	case kv.KindPut:
		o := kv.Put(keys.Draw(t, "key"), rapid.StringN(0, 3, -1).Draw(t, "value"))
		o.Lease, o.Previous = rapid.SampledFrom([]uint64{0, 0, 0, 1, 2, 3}).Draw(t, "lease"), rapid.Bool().Draw(t, "previous")
		switch o.Keep = rapid.SampledFrom([]kv.Keep{0, 0, 0, 1, 2, 3}).Draw(t, "keep"); o.Keep {
		case kv.KeepValue:
			o.Value = ""
		case kv.KeepLease:
			o.Lease = 0
		case kv.KeepBoth:
			o.Value, o.Lease = "", 0
		}
		return o
	}
	o := kv.Delete(drawSpan(t))
	o.Previous = rapid.Bool().Draw(t, "previous")
	return o
}

func drawCondition(t *rapid.T, m *reference) kv.Condition {
	c := kv.Condition{Span: drawSpan(t), Target: kv.Target(rapid.IntRange(1, 5).Draw(t, "target")), Relation: kv.Relation(rapid.IntRange(1, 4).Draw(t, "relation"))}
	if c.Target == kv.Value {
		c.Text = rapid.StringN(0, 1, -1).Draw(t, "value")
	} else {
		c.Number = rapid.Uint64Range(0, m.revision).Draw(t, "number")
	}
	return c
}

func drawTxn(t *rapid.T, m *reference) *kv.Txn {
	txn := &kv.Txn{}
	for range rapid.IntRange(0, 2).Draw(t, "conditions") {
		txn.If = append(txn.If, drawCondition(t, m))
	}
	for range rapid.IntRange(0, 3).Draw(t, "then") {
		txn.Then = append(txn.Then, drawOp(t, m))
	}
	for range rapid.IntRange(0, 2).Draw(t, "else") {
		txn.Else = append(txn.Else, drawOp(t, m))
	}
	return txn
}

func drawCommand(t *rapid.T, m *reference) kv.Command {
	c := kv.Command{Seen: rapid.Uint64Range(m.tick-1, m.tick+1).Draw(t, "seen"), User: rapid.SampledFrom([]string{"", "ann", "bob"}).Draw(t, "user")}
	lease := rapid.Uint64Range(1, 4).Draw(t, "lease")
	switch rapid.SampledFrom([]string{"txn", "txn", "txn", "txn", "grant", "renew", "revoke", "compact", "pass"}).Draw(t, "command") {
	case "txn":
		c.Do = drawTxn(t, m)
	case "grant":
		c.Do = kv.Grant{lease, rapid.Uint64Range(1, 3).Draw(t, "ttl")}
	case "renew":
		c.Do = kv.Renew{lease}
	case "revoke":
		c.Do = kv.Revoke{lease}
	case "compact":
		c.Do = kv.Compact{rapid.Uint64Range(0, m.revision+1).Draw(t, "revision")}
	case "pass":
		c.Do = kv.Pass{}
	}
	return c
}

// audit compares a state's usage with a count of its private data. Only the
// extended tier sets it: a test file in package kv makes go test compile kv, and
// all that FuzzKV needs above it, a second time.
var audit = func(require.TestingT, *kv.State) {}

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
			audit(t, s)
			switch rapid.IntRange(0, 9).Draw(t, "snapshot") {
			case 0:
				then, snapshot = image(t, s.Snapshot()), s.Snapshot()
			case 1:
				restored := kv.NewState()
				require.NoError(t, restored.Restore(bytes.NewReader(image(t, s.Snapshot()))))
				require.Equal(t, image(t, s.Snapshot()), image(t, restored.Snapshot()))
				require.Equal(t, s.Usage(), restored.Usage(), "all replicas refuse the same")
				s = restored
				audit(t, s)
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
