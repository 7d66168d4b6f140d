//go:build extended

package weak

import (
	"math/big"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
)

// put begins a write of key a.
func (l *ledger) put(w kv.Write, read ...*write) *write {
	w.Key = "a"
	begun := &write{Write: w, read: read}
	l.begin(begun, 1, new(big.Int))
	return begun
}

// A blind write of unknown outcome may replace any write, but only until it is
// read or replaced itself.
func TestAnUnknownBlindWriteExcusesNoLaterLoss(t *testing.T) {
	var l ledger
	read := func(value string, past int) error {
		_, err := l.explain("a", []string{value}, big.NewInt(1<<past))
		return err
	}
	l.put(kv.Write{Blind: true})
	l.confirm(l.put(kv.Write{Blind: true}))
	l.put(kv.Write{})
	require.ErrorContains(t, read("1", 2), "lacks 2")
	require.NoError(t, read("0", 2))
	l.put(kv.Write{})
	require.ErrorContains(t, read("0", 3), "lacks 3")
}

func TestTheLedgerKnowsWhatWasNotWritten(t *testing.T) {
	var l ledger
	read := func(key string, values ...string) error {
		_, err := l.explain(key, values, new(big.Int))
		return err
	}
	w := l.put(kv.Write{})
	require.NoError(t, read("a", w.Value))
	require.NoError(t, read("a"))
	require.ErrorContains(t, read("b", w.Value), "was not written")
	require.ErrorContains(t, read("a", "other"), "was not written")
	require.ErrorContains(t, read("a", w.Value, w.Value), "only once")
	w.refused = machine.ErrNotApplied
	require.ErrorContains(t, read("a", w.Value), "whose write has returned")
}

func TestKeysReflectTheirPast(t *testing.T) {
	var l ledger
	put := l.put(kv.Write{})
	require.ErrorContains(t, l.explainKeys("", nil, put.past), "lack a")
	require.ErrorContains(t, l.explainKeys("b", []string{"a"}, put.past), "out of place")
	deletion := l.put(kv.Write{Delete: true}, put)
	require.NoError(t, l.explainKeys("", nil, put.past))
	require.NoError(t, l.explainKeys("", []string{"a"}, put.past))
	require.ErrorContains(t, l.explainKeys("", []string{"a"}, deletion.past), "has no value")
}

// The read began before all writes, and one owner has missed write 1.
func TestOnlyACausalValueComesWithWritesThatItHasNotReplaced(t *testing.T) {
	var l ledger
	read := func(values ...string) error {
		_, err := l.explain("a", values, new(big.Int))
		return err
	}
	first := l.put(kv.Write{})
	second := l.put(kv.Write{}, first)
	l.begin(&write{Write: kv.Write{Key: "a"}}, 1, second.past) // a later sibling
	l.put(kv.Write{}, second)
	require.ErrorContains(t, read("0", "2"), "write 1 has replaced 0")

	l.eventual = true
	require.NoError(t, read("0", "2"))
	require.ErrorContains(t, read("0", "1"), "write 1 has replaced 0")
	require.ErrorContains(t, read("0", "3"), "write 1 has replaced 0")
}
