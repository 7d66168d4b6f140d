package record

import (
	"errors"
	"fmt"
	"go/build"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func open(t *testing.T, dir, name string) *Recorder {
	r, err := Open(dir, name)
	require.NoError(t, err)
	t.Cleanup(func() { _ = r.Close() })
	return r
}

func TestImportsNoEngine(t *testing.T) {
	for _, dir := range []string{".", "../value"} {
		p, err := build.ImportDir(dir, 0)
		require.NoError(t, err)
		for _, path := range p.Imports {
			require.True(t, !strings.Contains(path, ".") || strings.HasSuffix(path, "/tla/value"), path)
		}
	}
}

func TestTokens(t *testing.T) {
	dir := t.TempDir()
	a, b, c := open(t, dir, "a"), open(t, dir, "b"), open(t, dir, "c")
	old := a.Token()
	require.NoError(t, a.Record("Send"))
	require.NoError(t, errors.Join(b.Observe(a.Token()), c.Observe(b.Token()), c.Observe(old), c.Observe("")))
	const want = "c:1:0,a:1:1,b:1:0" // b forwards what it knows, without an event
	require.Equal(t, want, c.Token())
	var many []string
	for i := range MaxProcesses {
		many = append(many, fmt.Sprintf("p%d:1:1", i))
	}
	for _, bad := range []string{"a", "a:1", "a:0:1", "a:1:-1", "a:2:2,", `":1:1`, "a:9:9,c:1:1", strings.Join(many, ",")} {
		require.Error(t, c.Observe(bad), bad)
		require.Equal(t, want, c.Token())
	}
}

func TestConcurrentUse(t *testing.T) {
	dir := t.TempDir()
	a, b := open(t, dir, "a"), open(t, dir, "b")
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			for range 50 {
				assert.NoError(t, errors.Join(a.Record("A"), b.Observe(a.Token()), b.Record("B"), a.Observe(b.Token())))
			}
		})
	}
	wg.Wait()
	text, err := os.ReadFile(filepath.Join(dir, "a.ndjson"))
	require.NoError(t, err)
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")[1:]
	require.Len(t, lines, 200)
	for i, line := range lines {
		require.Regexp(t, fmt.Sprintf(`^\{"id":\[1,%d\],.*"A"\}$`, i+1), line)
	}
}

func TestFailuresStick(t *testing.T) {
	for want, fail := range map[string]func(*Recorder) error{
		"argument 2":     func(r *Recorder) error { return r.Record("A", 1, 0.5) },
		"variable x":     func(r *Recorder) error { return r.Record("A", Var("x").Is(0.5)) },
		"call Is":        func(r *Recorder) error { return r.Record("A", Var("x")) },
		"UTF-8":          func(r *Recorder) error { return r.Record("A", "\xff") },
		"has no name":    func(r *Recorder) error { return r.Record("") },
		"already closed": func(r *Recorder) error { return errors.Join(r.file.Close(), r.Record("A")) },
	} {
		r := open(t, t.TempDir(), "a")
		require.ErrorContains(t, fail(r), want)
		require.ErrorContains(t, r.Record("B"), want)
		require.ErrorContains(t, r.Close(), want)
		require.Equal(t, "a:1:2", r.Token(), "lost events count")
	}
}

func TestOpenRefuses(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "other.ndjson"), []byte("{}\n"), 0o600))
	for _, name := range []string{"", "../a", "a:b", strings.Repeat("a", MaxName+1), "other"} {
		_, err := Open(dir, name)
		require.Error(t, err, name)
	}
}

func TestNilRecordsNothing(t *testing.T) {
	var r *Recorder
	require.NoError(t, errors.Join(r.Record("A"), r.Observe("a:1:1"), r.Close()))
	require.Empty(t, r.Token())
}
