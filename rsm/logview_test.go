package rsm_test

import (
	"bytes"
	"io"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/rsm"
)

// sight is what a LogView has reported for a command.
type sight struct {
	version uint64
	time    time.Time
}

// viewer records what its LogView reports.
type viewer struct {
	rsm.LogView
	seen map[uint64]sight // by log index
}

func newViewer() *viewer { return &viewer{seen: map[uint64]sight{}} }

func (v *viewer) Apply(index uint64, _ string) string {
	v.seen[index] = sight{v.ActiveVersion(index), v.LogTime(index)}
	return ""
}

func (*viewer) ApplicationVersion() uint64 { return 9 }
func (*viewer) Snapshot() io.WriterTo      { return strings.NewReader("") }

// Restore clears the view too, as applications do that replace themselves.
func (v *viewer) Restore(io.Reader) error {
	*v = viewer{seen: v.seen}
	return nil
}

type batchViewer struct{ *viewer }

func (b batchViewer) ApplyBatch(batch []rsm.Call) error {
	for _, call := range batch {
		b.Apply(call.Index, call.Command)
	}
	return nil
}

// drawViewedLog returns entries of all kinds, whose times go up and down.
func drawViewedLog(t *rapid.T) []rsm.Logged {
	entries := []rsm.Logged{{Index: 1, Data: string(rsm.Register{Now: 5}.AppendTo(nil))}}
	for i := range uint64(rapid.IntRange(1, 30).Draw(t, "entries")) {
		now := rapid.Uint64Max(1000).Draw(t, "now")
		data := rapid.SampledFrom([][]byte{
			rsm.Command{Session: 1, Seq: i + 1, Acknowledged: i, Now: now}.AppendTo(nil),
			rsm.Command{Session: 1, Seq: i + 1, Acknowledged: i, Now: now}.AppendTo(nil),
			rsm.Command{Session: 999, Seq: 1, Now: now}.AppendTo(nil),
			rsm.Register{Now: now}.AppendTo(nil),
			rsm.RequireVersion{Version: now % 10}.AppendTo(nil),
			append(rsm.Register{Now: 5000}.AppendTo(nil), "malformed"...),
		}).Draw(t, "entry")
		entries = append(entries, rsm.Logged{Index: i + 2, Data: string(data)})
	}
	return entries
}

func TestLogViewDoesNotDependOnBatchesOrSnapshots(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		entries := drawViewedLog(t)

		plain := newViewer()
		one, err := rsm.NewReplica(plain, rsm.DefaultLimits)
		require.NoError(t, err)
		for _, e := range entries {
			one.Apply(e.Index, e.Data)
			if got, applied := plain.seen[e.Index]; applied {
				require.Equal(t, sight{one.Version(), time.UnixMilli(int64(one.Time())).UTC()}, got)
			}
		}

		batched := batchViewer{newViewer()}
		other, err := rsm.NewReplica(batched, rsm.DefaultLimits)
		require.NoError(t, err)
		for len(entries) > 0 {
			size := rapid.IntRange(1, len(entries)).Draw(t, "batch")
			require.NoError(t, other.ApplyBatch(entries[:size]))
			entries = entries[size:]
			if !rapid.Bool().Draw(t, "restart") {
				continue
			}
			var snapshot bytes.Buffer
			_, err = other.Snapshot().WriteTo(&snapshot)
			require.NoError(t, err)
			other, err = rsm.NewReplica(batched, rsm.DefaultLimits)
			require.NoError(t, err)
			require.NoError(t, other.Restore(&snapshot))
		}
		require.Equal(t, plain.seen, batched.seen)
	})
}

func TestLogViewInventsNothing(t *testing.T) {
	v := newViewer()
	require.Contains(t, panicOf(func() { v.Apply(1, "") }), "SetLogView")

	noon := time.Date(2030, time.May, 1, 12, 0, 0, 0, time.UTC)
	v.SetLogView(7, 2, noon)
	v.SetLogView(8, 3, noon.Add(time.Hour))
	require.Equal(t, uint64(2), v.ActiveVersion(7))
	require.Equal(t, noon.Add(time.Hour), v.LogTime(8))
	require.Contains(t, panicOf(func() { v.LogTime(6) }), "log index 6")
	require.Contains(t, panicOf(func() { v.LogTime(9) }), "7 to 8")
}

func panicOf(f func()) (value any) {
	defer func() { value = recover() }()
	f()
	return ""
}

func TestLogViewThroughAWrapper(t *testing.T) {
	type wrapper struct {
		rsm.StateMachine
		*rsm.LogView
	}
	inner := newViewer()
	r, err := rsm.NewReplica(wrapper{inner, rsm.LogViewOf(inner)}, rsm.DefaultLimits)
	require.NoError(t, err)

	// The time does not wrap around, whatever an entry says.
	r.Apply(1, string(rsm.Register{Now: math.MaxUint64}.AppendTo(nil)))
	r.Apply(2, string(rsm.Command{Session: 1, Seq: 1}.AppendTo(nil)))
	require.Equal(t, 9999, inner.seen[2].time.Year())

	require.Nil(t, rsm.LogViewOf(wrapper{}))
	require.Nil(t, rsm.LogViewOf(struct{}{}))
}
