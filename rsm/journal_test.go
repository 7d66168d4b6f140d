package rsm_test

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/rsm"
)

// memo keeps its commands. A result depends on all of them, and some are large.
type memo struct{ text string }

func (a *memo) Apply(index uint64, command string) string {
	a.text += fmt.Sprint(index, command, ";")
	return fmt.Sprint(len(a.text), strings.Repeat(".", 700*len(command)))
}

func (a *memo) Snapshot() io.WriterTo { return strings.NewReader(a.text) }

func (a *memo) Restore(r io.Reader) error {
	b, err := io.ReadAll(r)
	a.text = string(b)
	return err
}

// storedMemo is a persistent memo that remembers all its commits.
type storedMemo struct {
	memo
	commits []commit
	fail    error
}

type commit struct {
	text    string
	records map[uint32]string
}

func (a *storedMemo) ApplyBatch(batch []rsm.Call) error {
	for i, c := range batch {
		batch[i].Result = a.Apply(c.Index, c.Command)
	}
	return a.fail
}

func (a *storedMemo) last() commit { return a.commits[len(a.commits)-1] }

func (a *storedMemo) Commit(records []rsm.Record) error {
	next := commit{a.text, map[uint32]string{}}
	maps.Copy(next.records, a.last().records)
	for _, r := range records {
		next.records[r.Key] = r.Value
	}
	a.commits = append(a.commits, next)
	return a.fail
}

func (a *storedMemo) Record(key uint32) (string, error) { return a.last().records[key], nil }
func (*storedMemo) Sync() error                         { return nil }

var smallLimits = rsm.Limits{Sessions: 3, Outstanding: 6, Idle: 20}

func resumeFrom(t require.TestingT, c commit) (*rsm.Replica, *storedMemo, error) {
	app := &storedMemo{memo: memo{c.text}, commits: []commit{c}}
	r, err := rsm.NewReplica(app, smallLimits)
	require.NoError(t, err)
	return r, app, r.Resume("owner")
}

func bytesOf(t require.TestingT, r *rsm.Replica) string {
	var b strings.Builder
	_, err := r.Snapshot().WriteTo(&b)
	require.NoError(t, err)
	return b.String()
}

func drawLog(t *rapid.T) (log []rsm.Logged) {
	sessions, now := []uint64{1}, uint64(0)
	for index := range uint64(rapid.IntRange(1, 80).Draw(t, "length")) {
		now += rapid.SampledFrom([]uint64{0, 0, 0, 0, 0, 1, 1, 9}).Draw(t, "time")
		var data []byte
		switch kind := rapid.IntRange(0, 11).Draw(t, "kind"); {
		case index == 0 || kind == 11:
			sessions, data = append(sessions, index+1), rsm.Register{Now: now}.AppendTo(nil)
		case kind == 10:
			data = []byte("malformed")
		default:
			seq := rapid.Uint64Range(1, 8).Draw(t, "seq")
			data = rsm.Command{
				Session: rapid.SampledFrom(sessions[max(len(sessions)-3, 0):]).Draw(t, "session"), Seq: seq, Now: now,
				Acknowledged: rapid.SampledFrom([]uint64{0, 0, 0, seq / 2, seq - 1}).Draw(t, "acknowledged"),
				Data:         rapid.SampledFrom([]string{"", "a", "bbb"}).Draw(t, "data"),
			}.AppendTo(nil)
		}
		log = append(log, rsm.Logged{Index: index + 1, Data: string(data)})
	}
	return log
}

// Batches, transactions, crashes and restores change neither an outcome nor the
// state.
func TestPersistentReplicaEqualsAPlainOne(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		log := drawLog(t)
		plain, err := rsm.NewReplica(new(memo), smallLimits)
		require.NoError(t, err)
		outcomes, states, sizes := []rsm.Outcome{{}}, []string{bytesOf(t, plain)}, []uint64{0}
		for _, e := range log {
			outcomes = append(outcomes, plain.Apply(e.Index, e.Data))
			states, sizes = append(states, bytesOf(t, plain)), append(sizes, plain.ResultBytes())
		}
		r, app, err := resumeFrom(t, commit{})
		require.NoError(t, err)
		for at := r.Applied(); at < uint64(len(log)); at = r.Applied() {
			batch := log[at:min(at+rapid.Uint64Range(1, 8).Draw(t, "batch"), uint64(len(log)))]
			require.NoError(t, r.ApplyBatch(batch))
			for _, e := range batch {
				require.Equal(t, outcomes[e.Index], e.Outcome)
			}
			require.Equal(t, sizes[r.Applied()], r.ResultBytes())
			switch step := rapid.IntRange(0, 11).Draw(t, "step"); {
			case step < 7:
				require.NoError(t, r.Commit())
			case step == 10:
				r, app, err = resumeFrom(t, rapid.SampledFrom(app.commits).Draw(t, "surviving commit"))
				require.NoError(t, err)
				require.Equal(t, states[r.Applied()], bytesOf(t, r))
			case step == 11:
				require.NoError(t, r.Restore(strings.NewReader(states[rapid.IntRange(int(r.Applied()), len(log)).Draw(t, "snapshot")])))
			}
		}
		require.Equal(t, states[len(log)], bytesOf(t, r))
		r, _, err = resumeFrom(t, app.last())
		require.NoError(t, err)
		require.Equal(t, states[len(log)], bytesOf(t, r))
	})
}

func TestCorruptRecordsAreDetected(t *testing.T) {
	r, app, err := resumeFrom(t, commit{})
	require.NoError(t, err)
	r.Apply(1, string(rsm.Register{}.AppendTo(nil)))
	for seq := range uint64(4) {
		r.Apply(seq+2, string(rsm.Command{Session: 1, Seq: seq + 1}.AppendTo(nil)))
		require.NoError(t, r.Commit())
	}
	require.Len(t, app.last().records, 5, "a head, a base and three deltas")
	for key, value := range app.last().records {
		wrong := []string{value[:len(value)-1], value + "x"}
		for i := range len(value) {
			wrong = append(wrong, value[:i]+string([]byte{value[i] ^ 1})+value[i+1:])
		}
		for _, w := range wrong {
			c := commit{records: maps.Clone(app.last().records)}
			c.records[key] = w
			_, _, err := resumeFrom(t, c)
			require.ErrorIs(t, err, rsm.ErrRecords, "record %d is %q", key, w)
		}
	}
}

func TestAFailedBatchIsNeverCommitted(t *testing.T) {
	r, app, err := resumeFrom(t, commit{})
	require.NoError(t, err)
	app.fail = errors.New("disk error")
	require.ErrorIs(t, r.ApplyBatch([]rsm.Logged{
		{Index: 1, Data: string(rsm.Register{}.AppendTo(nil))}, {Index: 2, Data: string(rsm.Command{Session: 1, Seq: 1}.AppendTo(nil))},
	}), app.fail)
	require.ErrorIs(t, r.Commit(), app.fail)
	require.Len(t, app.commits, 1)
}

func TestRestoreDiscardsTheCommandsOfAFailedBatch(t *testing.T) {
	r, app, err := resumeFrom(t, commit{})
	require.NoError(t, err)
	r.Apply(1, string(rsm.Register{}.AppendTo(nil)))
	snapshot := bytesOf(t, r)
	require.ErrorIs(t, r.ApplyBatch([]rsm.Logged{
		{Index: 2, Data: string(rsm.Command{Session: 1, Seq: 1}.AppendTo(nil))}, {Index: 3, Data: string(rsm.RequireVersion{Version: 1}.AppendTo(nil))},
	}), rsm.ErrOutdated)
	require.NoError(t, r.Restore(strings.NewReader(snapshot)))
	r.Apply(2, "malformed")
	require.Empty(t, app.text)
}

func TestResumeNeedsAPersistentApplication(t *testing.T) {
	r, err := rsm.NewReplica(new(memo), smallLimits)
	require.NoError(t, err)
	require.ErrorContains(t, r.Resume("owner"), "Persistent")
}
