package hashicorp

import (
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/selftest/agreetest"
)

// The results of the adapter are empty, so the FSM's state shows what it has got.
// Config.UseSnapshotStore is not covered: with it, a restart depends on files.
func TestReplicasAgree(t *testing.T) {
	agreetest.Check(t, agreetest.Machine[*stateMachine]{
		New: func(t *rapid.T) *stateMachine {
			m, err := newStateMachine(agreetest.Pick[raft.FSM](t, "FSM", new(transcript), new(batchingTranscript)))
			require.NoError(t, err)
			return m
		},
		Command: drawEntry,
		View:    func(m *stateMachine) string { return fmt.Sprintf("%+v", *m.state.Load()) },
		Goals: map[string]func(*stateMachine, string) bool{
			"a server is staged":   func(m *stateMachine, _ string) bool { return len(m.state.Load().Staged) > 0 },
			"an entry is rejected": func(_ *stateMachine, result string) bool { return result != "" },
		},
	})
}

func drawEntry(t *rapid.T, _ *stateMachine) string {
	term := rapid.Uint64Range(1, 3).Draw(t, "term")
	b := newHeader(0, term, time.Unix(rapid.Int64Range(0, 9).Draw(t, "time"), 0))
	if agreetest.OneIn(t, 4, "name") {
		name := agreetest.Pick(t, "name", "a", "b", "7", "")
		mark := agreetest.Pick(t, "mark", "", markStaged, markUnstaged)
		return string(appendItem(b, itemName, []byte(name), []byte(mark)))
	}
	// The larger number makes the adapter divide a batch.
	commands := 1
	if agreetest.OneIn(t, 64, "many") {
		commands = maxBatch + 1
	}
	data := agreetest.Pick(t, "data", "", "x", "y")
	extensions := agreetest.Pick(t, "extensions", "", "e")
	for range commands {
		b = appendItem(b, itemCommand, []byte(data), []byte(extensions))
	}
	return string(b)
}

// transcript is an FSM that keeps a line for each log.
type transcript struct{ lines []byte }

func (f *transcript) Apply(log *raft.Log) any {
	f.lines = fmt.Appendf(f.lines, "%d %d %d %q %q\n", log.Index, log.Term, log.AppendedAt.Unix(), log.Data, log.Extensions)
	return nil
}

func (f *transcript) Snapshot() (raft.FSMSnapshot, error) { return transcriptView(f.lines), nil }

func (f *transcript) Restore(in io.ReadCloser) (err error) {
	f.lines, err = io.ReadAll(in)
	return err
}

type transcriptView string

func (transcriptView) Release() {}

func (v transcriptView) Persist(out raft.SnapshotSink) error {
	if _, err := io.WriteString(out, string(v)); err != nil {
		return err
	}
	return out.Close()
}

type batchingTranscript struct{ transcript }

func (f *batchingTranscript) ApplyBatch(logs []*raft.Log) (responses []any) {
	for _, log := range logs {
		responses = append(responses, f.Apply(log))
	}
	return responses
}
