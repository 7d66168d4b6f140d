package fuzz

import (
	"context"
	"errors"
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/difftest"
	"github.com/tenet-go/tenet/tla/tlc"
)

// FuzzExpressions makes a TLA+ expression from any bytes. The expression has a
// meaning, and the same value wherever it stands.
func FuzzExpressions(f *testing.F) {
	for _, seed := range seeds {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, bytes []byte) {
		exprs := difftest.InContexts(difftest.Expression(bytes[:min(len(bytes), 300)]))
		answers, err := difftest.Engine(exprs)
		require.NoError(t, err, "%s", exprs[0])
		for i := range exprs {
			require.Equal(t, answers[0], answers[i], "%s", exprs[i])
		}
	})
}

// FuzzExpressionsAgainstTLC makes an expression from any bytes, and lets the
// engine and TLC evaluate it. Go's fuzzer takes an input that needs 10 seconds
// for a crash. That leaves no time for several expressions, because TLC must
// start again after each one that fails.
func FuzzExpressionsAgainstTLC(f *testing.F) {
	referee := findTLC(f)
	fuzzWithTLC(f, 3, func(forTLC context.Context, t testing.TB, bytes []byte) bool {
		exprs := []string{difftest.Expression(bytes[:min(len(bytes), 60)])}
		ours, err := difftest.Engine(exprs)
		require.NoError(t, err)
		theirs, known, err := difftest.Referee(forTLC, referee, exprs)
		if forTLC.Err() != nil {
			t.Skip(tooSlow)
		}
		require.NoError(t, err)
		if known[0] {
			require.Equal(t, theirs[0], ours[0], "TLC, and the engine: %s", exprs[0])
		}
		return known[0]
	})
}

// FuzzModelsAgainstTLC makes a small specification from any bytes, and lets the
// engine and TLC check it. Both must find the same verdict and the same numbers
// of states.
func FuzzModelsAgainstTLC(f *testing.F) {
	referee := findTLC(f)
	fuzzWithTLC(f, 6, func(forTLC context.Context, t testing.TB, bytes []byte) bool {
		m := difftest.NewModel(bytes[:min(len(bytes), 600)])
		ours, err := difftest.Check(t.Context(), m)
		require.NoError(t, err, "%s", m.Module())
		theirs, _, err := difftest.CheckByTLC(forTLC, referee, m)
		if forTLC.Err() != nil {
			t.Skip(tooSlow)
		}
		if errors.As(err, new(*difftest.Refused)) {
			return false // TLC takes no initial predicate without variables
		}
		require.NoError(t, err, "%s", m.Module())
		require.False(t, ours.Differs(theirs), "engine: %v, TLC: %v\n%s%s", ours, theirs, m.Module(), m.Config)
		return true
	})
}

// tlcTimeout leaves time to stop TLC within the fuzzer's 10 seconds.
const tlcTimeout = 7 * time.Second

const tooSlow = "TLC has not finished in time: fuzz on an idle machine, or with -parallel 1"

// comparison fails t if the engine and TLC differ on an input. It reports whether TLC
// has given an answer.
type comparison func(forTLC context.Context, t testing.TB, bytes []byte) (answered bool)

// fuzzWithTLC fuzzes compare. Each seed is repeated seedCopies times, to make it
// long enough.
func fuzzWithTLC(f *testing.F, seedCopies int, compare comparison) {
	f.Helper()
	isWorker := flag.Lookup("test.fuzzworker").Value.String() == "true"
	answered := 0
	for _, seed := range seeds {
		input := []byte(strings.Repeat(seed, seedCopies))
		f.Add(input)
		// On a busy machine, every input may time out. The seeds are therefore compared
		// without a timeout too, so that no run passes without any comparison.
		if !isWorker && compare(f.Context(), f, input) {
			answered++
		}
	}
	if !isWorker {
		require.NotZero(f, answered, "TLC has answered none of the seeds")
	}
	f.Fuzz(func(t *testing.T, bytes []byte) {
		forTLC, cancel := context.WithTimeout(t.Context(), tlcTimeout)
		defer cancel()
		compare(forTLC, t, bytes)
	})
}

// seeds are arbitrary bytes.
var seeds = []string{
	"", "\x01\x02\x03\x04\x05\x06\x07\x08\x09\x0a\x0b\x0c",
	"the quick brown fox jumps over the lazy dog, twice: the quick brown fox jumps over the lazy dog",
	"\xf0\x9f\x07\x33\x81\x42\x18\x6e\xd5\x2a\x90\x11\xbc\x04\x77\xe9\x58\x3d\xa6\x1f\xcb\x62\x05\x8e",
}

// findTLC returns TLC, or skips the target with a line that says how to get it.
// Without -fuzz the target is left out too: its seeds take a minute.
func findTLC(f *testing.F) *tlc.TLC {
	f.Helper()
	if fuzzing := flag.Lookup("test.fuzz"); fuzzing == nil || fuzzing.Value.String() == "" {
		f.Skip("TLC is asked only when fuzzing: go test -run '^$' -fuzz " + f.Name() + " ./fuzz")
	}
	found, err := tlc.Find(context.Background())
	if errors.Is(err, tlc.ErrUnavailable) {
		f.Skip(err)
	}
	require.NoError(f, err)
	return found
}
