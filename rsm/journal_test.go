package rsm_test

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/agreetest"
	"github.com/tenet-go/tenet/rsm"
)

const largeCommand = "large"

// memo keeps its commands. A result depends on all of them, and some are large.
type memo struct{ text string }

func (a *memo) Apply(index uint64, command string) string {
	a.text += fmt.Sprint(index, command, ";")
	size := 700 * len(command)
	if command == largeCommand {
		size = agreetest.LargeResult
	}
	return strconv.Itoa(len(a.text)) + strings.Repeat(".", size)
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
	// synced is the position of the oldest commit that a crash can leave.
	synced int
	fail   error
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

func (a *storedMemo) Sync() error {
	a.synced = len(a.commits) - 1
	return nil
}

var smallLimits = rsm.Limits{Sessions: 3, Outstanding: 6, Idle: 20}

func openMemo(c commit) *storedMemo {
	return &storedMemo{memo: memo{c.text}, commits: []commit{c}}
}

func resumeFrom(t require.TestingT, c commit) (*rsm.Replica, *storedMemo, error) {
	app := openMemo(c)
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
