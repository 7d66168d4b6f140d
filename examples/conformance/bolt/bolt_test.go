// Package bolt tests bbolt's transactions against Bolt.tla.
package bolt

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"go.etcd.io/bbolt"

	"github.com/tenet-go/tenet/tla/drive"
)

func newDriver(t testing.TB) drive.Driver[*store] {
	path := filepath.Join(t.TempDir(), "db")
	return drive.Driver[*store]{
		Config: "Bolt.cfg",
		New: func() (*store, error) {
			s := &store{path: path, readers: map[int]*bbolt.Tx{}}
			return s, s.open()
		},
		Close: func(s *store) error { return errors.Join(s.close(), os.Remove(path)) },
		Actions: drive.Actions{
			"BeginWrite": (*store).beginWrite, "Put": (*store).put, "Delete": (*store).delete,
			"Commit": (*store).commit, "Rollback": (*store).rollback, "Reopen": (*store).reopen,
			"BeginRead": (*store).beginRead, "EndRead": (*store).endRead,
		},
		State: func(s *store) (any, error) {
			readers := map[int]any{}
			for r, tx := range s.readers {
				readers[r] = contents(tx)
			}
			state := map[string]any{"writer": contents(s.writer), "readers": readers}
			return state, s.db.View(func(tx *bbolt.Tx) error { state["committed"] = contents(tx); return nil })
		},
	}
}

func TestBolt(t *testing.T) {
	result := newDriver(t).Test(t)
	require.False(t, result.Random)
	require.Equal(t, result.Edges, result.Covered)
}

func TestLarge(t *testing.T) {
	driver := newDriver(t)
	driver.Config, driver.MaxStates, driver.Walks = "Large.cfg", 1, 20
	require.True(t, driver.Test(t).Random)
}

func FuzzBolt(f *testing.F) {
	driver := newDriver(f)
	driver.Config = "Large.cfg"
	driver.Fuzz(f)
}

// The injected bug restarts the readers after a commit, which turns snapshot
// isolation into read committed.
func TestInjectedBug(t *testing.T) {
	driver := newDriver(t)
	driver.Actions["Commit"] = func(s *store) error {
		err := s.commit()
		for r, tx := range s.readers {
			err = errors.Join(err, tx.Rollback(), s.beginRead(r))
		}
		return err
	}
	_, err := driver.Check(t.Context())
	var failure *drive.Failure
	require.ErrorAs(t, err, &failure)
	t.Log(failure)
	require.Equal(t, []string{"readers"}, failure.Variables)
	require.Len(t, failure.Path, 4)
	require.Equal(t, "Commit", failure.Path[3])
	newDriver(t).Replay(t, failure.Path...) // passes without the bug
}
