package format_test

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/histories"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
)

// invocations counts operations without using the readers, by the text of an
// invocation in the format.
func invocations(text []byte) int {
	n := 0
	for _, mark := range []string{":type :invoke", `"type":"invoke"`, "\t:invoke\t", "] call "} {
		n += bytes.Count(text, []byte(mark))
	}
	return n
}

// Reference: the histories that violate the rules of the builder, and the error
// for each.
var irregular = map[string]string{}

func TestRecordedHistoriesAreRead(t *testing.T) {
	counts := map[string]int{}
	for _, file := range histories.Files(t, "") {
		text, err := os.ReadFile(file.Path)
		require.NoError(t, err)
		detected, err := format.Detect(text, file.Path)
		require.NoError(t, err, file.Path)
		require.Equal(t, file.Format, string(detected), file.Path)
		h, info, err := format.Open(context.Background(), file.Path, format.Options{})
		if why := irregular[filepath.Base(file.Path)]; why != "" {
			require.ErrorContains(t, err, why, file.Path)
			continue
		}
		require.NoError(t, err, file.Path)
		require.Equal(t, detected, info.Format)
		require.Equal(t, int64(len(text)), info.Bytes, file.Path)
		if detected == format.AwditText {
			require.Len(t, h.Operations, awditTransactions(text), file.Path)
		} else {
			require.Equal(t, invocations(text), len(h.Operations)+ignoredInvocations(text), file.Path)
		}
		require.NotEmpty(t, h.Operations, file.Path)
		if detected == format.ViolinLog || detected == format.KVLog {
			require.Contains(t, file.Model, info.Model, file.Path)
			require.NotEmpty(t, info.Model, file.Path)
		}
		counts[file.Format]++
	}
	require.Equal(t, map[string]int{"awdit-text": 22, "jepsen-edn": 91, "jepsen-json": 5, "jepsen-log": 70, "kv-log": 6, "violin-log": 169}, counts)
}

// awditTransactions counts the transactions between the lines that separate them.
func awditTransactions(text []byte) int {
	n := 0
	for transaction := range bytes.FieldsFuncSeq(text, func(r rune) bool { return r == '-' || r == '=' }) {
		if len(bytes.TrimSpace(transaction)) > 0 {
			n++
		}
	}
	return n
}

// ignoredInvocations counts the invocations of a nemesis.
func ignoredInvocations(text []byte) int {
	n := 0
	for line := range bytes.Lines(text) {
		if bytes.Contains(line, []byte(":invoke")) && bytes.Contains(line, []byte(":nemesis")) {
			n++
		}
	}
	return n
}

// outcome returns the operations that must survive a round trip, which keeps
// everything except line numbers.
func outcome(h *history.History) []history.Operation {
	ops := make([]history.Operation, len(h.Operations))
	for i, op := range h.Operations {
		op.CallLine, op.ReturnLine = 0, 0
		ops[i] = op
	}
	return ops
}

func TestRecordedHistoriesSurviveWriting(t *testing.T) {
	written := 0
	for _, file := range histories.Files(t, "") {
		h, info, err := format.Open(context.Background(), file.Path, format.Options{})
		if err != nil {
			continue // tested above
		}
		again := rewrite(t, h, info.Format)
		if again == nil {
			continue
		}
		written++
		require.Equal(t, outcome(h), outcome(again), file.Path)
	}
	require.Greater(t, written, 250)
}

// rewrite writes h and reads it back. It writes logs of Jepsen as EDN.
func rewrite(t *testing.T, h *history.History, f format.Format) *history.History {
	if f == format.JepsenLog {
		f = format.JepsenEDN
	}
	var b bytes.Buffer
	require.NoError(t, format.Write(&b, f, h), h.Name)
	again, info, err := format.Read(context.Background(), &b, h.Name, format.Options{})
	require.NoError(t, err, h.Name)
	require.Equal(t, f, info.Format, h.Name)
	return again
}
