package kv

import (
	"bytes"
	"io"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/kvindex"
)

func decoded(t require.TestingT, s string) Answer {
	a, err := DecodeAnswer(s)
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

func drawSpan(t *rapid.T) Span {
	from := keys.Draw(t, "key")
	return Span{from, rapid.SampledFrom([]string{"", "", Last, from + "~", "c", "a"}).Draw(t, "end")}
}

func drawOp(t *rapid.T, m *reference) Op {
	switch rapid.SampledFrom([]Kind{KindGet, KindPut, KindPut, KindPut, KindDelete, KindTxn}).Draw(t, "kind") {
	case KindTxn:
		return Nested(*drawTxn(t, m))
	case KindGet:
		o := Get(drawSpan(t))
		o.Limit, o.Without = rapid.Uint64Range(0, 2).Draw(t, "limit"), rapid.SampledFrom([]Without{0, 0, 1, 2}).Draw(t, "without")
		if rapid.Bool().Draw(t, "old") {
			o.Revision = rapid.Uint64Range(0, m.revision+1).Draw(t, "revision")
		}
		return o
	case KindPut:
		o := Put(keys.Draw(t, "key"), rapid.StringN(0, 3, -1).Draw(t, "value"))
		o.Lease, o.Previous = rapid.SampledFrom([]uint64{0, 0, 0, 1, 2, 3}).Draw(t, "lease"), rapid.Bool().Draw(t, "previous")
		switch o.Keep = rapid.SampledFrom([]Keep{0, 0, 0, 1, 2, 3}).Draw(t, "keep"); o.Keep {
		case KeepValue:
			o.Value = ""
		case KeepLease:
			o.Lease = 0
		case KeepBoth:
			o.Value, o.Lease = "", 0
		}
		return o
	}
	o := Delete(drawSpan(t))
	o.Previous = rapid.Bool().Draw(t, "previous")
	return o
}

func drawCondition(t *rapid.T, m *reference) Condition {
	c := Condition{Span: drawSpan(t), Target: Target(rapid.IntRange(1, 5).Draw(t, "target")), Relation: Relation(rapid.IntRange(1, 4).Draw(t, "relation"))}
	if c.Target == Value {
		c.Text = rapid.StringN(0, 1, -1).Draw(t, "value")
	} else {
		c.Number = rapid.Uint64Range(0, m.revision).Draw(t, "number")
	}
	return c
}

func drawTxn(t *rapid.T, m *reference) *Txn {
	txn := &Txn{}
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

func drawCommand(t *rapid.T, m *reference) Command {
	c := Command{Seen: rapid.Uint64Range(m.tick-1, m.tick+1).Draw(t, "seen"), User: rapid.SampledFrom([]string{"", "ann", "bob"}).Draw(t, "user")}
	lease := rapid.Uint64Range(1, 4).Draw(t, "lease")
	switch rapid.SampledFrom([]byte{kindTxn, kindTxn, kindTxn, kindTxn, kindGrant, kindRenew, kindRevoke, kindCompact, kindPass}).Draw(t, "command") {
	case kindTxn:
		c.Do = drawTxn(t, m)
	case kindGrant:
		c.Do = Grant{lease, rapid.Uint64Range(1, 3).Draw(t, "ttl")}
	case kindRenew:
		c.Do = Renew{lease}
	case kindRevoke:
		c.Do = Revoke{lease}
	case kindCompact:
		c.Do = Compact{rapid.Uint64Range(0, m.revision+1).Draw(t, "revision")}
	case kindPass:
		c.Do = Pass{}
	}
	return c
}

// audit counts what the state holds.
func audit(t require.TestingT, s *State) {
	size, recent := uint64(s.leases.Len())*leaseOverhead, uint64(0)
	for l := range s.allLeases() {
		size += uint64(len(l.user))
	}
	before := ""
	for h := range s.storage.(*memory).index.All(kvindex.Everything, kvindex.Any) {
		require.Greater(t, h.key, before)
		before = h.key
		for _, p := range append(h.older[:len(h.older):len(h.older)], h.newest) {
			size += p.size()
		}
	}
	for _, p := range s.storage.(*memory).changes {
		recent += p.size()
	}
	require.Equal(t, Limits{size, recent}, s.Usage())
}

// TestStateIsTheReference also has snapshots that are written later than they were
// taken, and a state that is replaced by a restored one.
func TestStateIsTheReference(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s, m := NewState(), &reference{tick: 1, revision: 1}
		var snapshot io.WriterTo
		var then []byte
		for range rapid.IntRange(1, 40).Draw(t, "commands") {
			c := drawCommand(t, m)
			apply := func() Answer { return decoded(t, s.Apply(0, c.Encode())) }
			if txn, is := c.Do.(*Txn); is && rapid.Bool().Draw(t, "without encoding") {
				c = Command{Do: txn}
				apply = func() Answer {
					before := c.Encode()
					a := s.Transact(txn)
					require.Equal(t, before, c.Encode())
					return a
				}
			}
			if c.Check() != nil {
				require.Equal(t, Malformed, apply().Outcome)
				continue
			}
			want := m.apply(c)
			require.Equal(t, want, apply(), "%+v", c)
			if txn, is := c.Do.(*Txn); is && txn.ReadOnly() {
				require.Equal(t, want, s.Look(txn))
			}
			audit(t, s)
			switch rapid.IntRange(0, 9).Draw(t, "snapshot") {
			case 0:
				then, snapshot = image(t, s.Snapshot()), s.Snapshot()
			case 1:
				restored := NewState()
				require.NoError(t, restored.Restore(bytes.NewReader(image(t, s.Snapshot()))))
				require.Equal(t, image(t, s.Snapshot()), image(t, restored.Snapshot()))
				require.Equal(t, s.Usage(), restored.Usage(), "all replicas refuse the same")
				s = restored
				audit(t, s)
			}
			if o := drawOp(t, m); o.Kind == KindGet {
				got := decoded(t, s.Query(o.Question()))
				require.Equal(t, s.Get(o), got)
				if o.Revision == 0 || o.Revision >= m.compacted && o.Revision <= m.revision {
					require.Equal(t, []Result{m.get(o, m.revision)}, got.Results)
				} else {
					require.Error(t, got.Err())
				}
			}
			ask := Changes{drawSpan(t), rapid.Uint64Range(m.compacted, m.revision+1).Draw(t, "from"), true}
			changes, before := m.told(ask)
			require.Equal(t, []Result{{Pairs: changes}, {Pairs: before}}, decoded(t, s.Query(ask.Encode())).Results)
		}
		if snapshot != nil {
			require.Equal(t, then, image(t, snapshot))
		}
	})
}

func TestEmptyStorageOpensAsANewState(t *testing.T) {
	opened, err := OpenState(newMemory())
	require.NoError(t, err)
	require.Equal(t, NewState().header(), opened.header())
}

// The count is a metric of the process, which must not fall.
func TestRestoreKeepsTheCountOfPuts(t *testing.T) {
	s := NewState()
	require.NoError(t, put(s, "a", "1"))
	require.NoError(t, s.Restore(bytes.NewReader(image(t, NewState().Snapshot()))))
	require.EqualValues(t, 1, s.Puts())
}
