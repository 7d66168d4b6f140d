package tlc

import (
	"bytes"
	"context"
	"net"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const grid = `---- MODULE Grid ----
EXTENDS Naturals, TLC
CONSTANT N
ASSUME N > 0
VARIABLES x, y
Init == x = 0 /\ y = 0
Next == \/ x < N /\ x' = x + 1 /\ y' = y
        \/ y < N /\ y' = y + 1 /\ x' = x
Near == x + y < 5
Flat == [][y' = y]_y
Ends == <>(x = N)
====
`

func TestDistributed(t *testing.T) {
	checker := installed(t)
	for _, c := range []struct {
		config            string
		workers, exitCode int
		property          string
	}{
		{"N = 300 CHECK_DEADLOCK FALSE", 2, 0, ""},
		{"N = 3 INVARIANT Near", 1, 12, "Near"},
		{"N = 3 PROPERTY Flat", 1, 13, "Flat"},
		{"N = 3", 1, 11, "Deadlock"},
		{"N = 0", 0, 10, ""},
		{"N = 3 PROPERTY Ends", 0, -1, ""},
	} {
		t.Run(c.config, func(t *testing.T) {
			dir := t.TempDir()
			require.NoError(t, os.WriteFile(filepath.Join(dir, "Grid.tla"), []byte(grid), 0o600))
			require.NoError(t, os.WriteFile(filepath.Join(dir, "Grid.cfg"), []byte("INIT Init NEXT Next CONSTANT "+c.config), 0o600))
			l, err := net.Listen("tcp", "127.0.0.1:0")
			require.NoError(t, err)
			require.NoError(t, l.Close())

			var workers sync.WaitGroup
			defer workers.Wait()
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
			defer cancel()
			start := sync.OnceFunc(func() {
				for range c.workers {
					workers.Go(func() { _ = checker.Work(ctx, l.Addr().String(), Options{Workers: 1, Brief: true}) })
				}
			})
			ready := &trigger{text: "TLC server at", do: start}
			r, err := checker.Check(ctx, Model{Module: filepath.Join(dir, "Grid.tla")}, Options{Serve: l.Addr().String(), Brief: true, Memory: 200 << 20, Out: ready})
			switch c.exitCode {
			case -1:
				require.ErrorIs(t, err, ErrDistributedLiveness)
			case 0:
				require.NoError(t, err, "%s", ready.seen)
				require.Nil(t, r.Violation)
				require.EqualValues(t, 301*301, r.Distinct)
				require.Equal(t, 2, bytes.Count(ready.seen, []byte("Registration for worker")), "%s", ready.seen)
			default:
				require.NoError(t, err, "%s", ready.seen)
				require.Equal(t, c.exitCode, r.Violation.ExitCode, "%s", ready.seen)
				require.Equal(t, c.property, r.Violation.Property, "%s", ready.seen)
			}
		})
	}
}

func TestTranslate(t *testing.T) {
	file := filepath.Join(t.TempDir(), "A.tla")
	require.NoError(t, os.WriteFile(file, []byte("---- MODULE A ----\n(* --algorithm A\nvariables n = 0; begin L: n := 1 end algorithm\n*)\n====\n"), 0o600))
	text, err := installed(t).Translate(t.Context(), file)
	require.NoError(t, err)
	require.Contains(t, text, "n' = 1")
}
