package trace_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/record"
	"github.com/tenet-go/tenet/tla/trace"
	"github.com/tenet-go/tenet/tla/value"
)

func ExampleCheckRecording() {
	must := func(errs ...error) {
		if err := errors.Join(errs...); err != nil {
			log.Fatal(err)
		}
	}
	dir, err := os.MkdirTemp("", "recording")
	must(err)
	defer func() { must(os.RemoveAll(dir)) }()

	a, err := record.Open(dir, "a") // in one process
	must(err)
	must(a.Record("Take", 0, 1, record.Var("held", 0).Is(1)))
	token := a.Token() // travels with a message

	b, err := record.Open(dir, "b") // in another process
	must(err)
	must(b.Observe(token))
	must(b.Record("Give", 0, 2))
	must(a.Close(), b.Close())

	model, err := tla.Load(os.DirFS("testdata"), "Tokens.cfg")
	must(err)
	result, err := model.CheckRecording(context.Background(), trace.Options{}, dir)
	must(err)
	fmt.Println(result.Events, "events, accepted:", result.Failure == nil)
	// Output: 2 events, accepted: true
}

// A killed process leaves a prefix of its file. Every prefix must be readable,
// before and after a restart.
func TestCrashAtEveryByte(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "a.ndjson")
	run := func(name string, args ...any) {
		r, err := record.Open(dir, name)
		require.NoError(t, err)
		require.NoError(t, errors.Join(r.Record("A", args...), r.Close()))
	}
	run("b")
	run("a", "é\n")
	whole, err := os.ReadFile(file)
	require.NoError(t, err)
	for n := range len(whole) + 1 {
		require.NoError(t, os.WriteFile(file, whole[:n], 0o600))
		events, truncated := 1, 0
		if n >= len(whole)-1 {
			events++
		}
		if n > 0 && whole[n-1] != '\n' && !bytes.HasPrefix(whole[n:], []byte("\n")) {
			truncated++
		}
		for restarts := range 2 {
			if restarts > 0 {
				run("a")
			}
			r, err := trace.ReadRecording(t.Context(), dir)
			require.NoError(t, err, "%q", whole[:n])
			require.Equal(t, []int{events + restarts, truncated}, []int{r.Events, len(r.Truncated)}, "%q", whole[:n])
		}
	}
}

func TestRecordedValuesRoundTrip(t *testing.T) {
	dir := t.TempDir()
	args := []any{-1 << 63, true, "", "5", "q\"\\\n\t\x00é", value.ModelName("m"), []string{"\"\\\n"}, map[int]struct{}{1: {}}, struct{ A []int }{}, map[int]bool{0: true}}
	r, err := record.Open(dir, "a")
	require.NoError(t, err)
	require.NoError(t, errors.Join(r.Record("Any", args...), r.Close()))
	result, err := tokensModel(t).CheckRecording(t.Context(), trace.Options{Stutters: []string{"Any"}}, dir)
	require.NoError(t, err)
	for i, arg := range args {
		want, err := value.Of(arg)
		require.NoError(t, err)
		require.Equal(t, want, datum.ToValue(result.Behavior[1].Args[i]))
	}
}
