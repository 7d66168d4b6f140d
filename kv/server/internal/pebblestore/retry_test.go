package pebblestore

import (
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/kv"
)

func TestShortagesAreOutlastedAndOtherErrorsRetriedForAMinute(t *testing.T) {
	for name, c := range map[string]struct {
		failing errorfs.OpKind
		err     error
		lasts   time.Duration
	}{
		"full disk":              {errorfs.OpCreate, syscall.ENOSPC, 3 * time.Second},
		"failed write":           {errorfs.OpFileWrite, syscall.EIO, 3 * time.Second},
		"no descriptor to write": {errorfs.OpCreate, syscall.EMFILE, 3 * time.Second},
		"disk stays full":        {errorfs.OpCreate, syscall.ENOSPC, 2 * retryTimeout},
		"descriptors stay short": {errorfs.OpCreate, syscall.EMFILE, 2 * retryTimeout},
		"writes keep failing":    {errorfs.OpFileWrite, syscall.EIO, time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var failures atomic.Int64
				fs, began := vfs.NewMem(), time.Now()
				db, state := open(t, errorfs.Wrap(fs, errorfs.InjectorFunc(func(op errorfs.Op) error {
					if op.Kind != c.failing || !strings.HasSuffix(op.Path, ".sst") || time.Since(began) > c.lasts {
						return nil
					}
					failures.Add(1)
					return c.err
				})), 0)
				fill(t, state, 10, 200)
				require.NoError(t, db.Commit(nil, ""))
				want := image(t, state)
				retried := c.lasts
				if err := db.Sync(); c.lasts < retryTimeout || shortage.Is(c.err) {
					require.NoError(t, err)
					require.NoError(t, db.Close())
				} else {
					require.ErrorIs(t, err, c.err)
					require.Equal(t, kv.Malformed, do(t, state, kv.Pass{}).Outcome)
					require.ErrorIs(t, db.Close(), c.err)
					want = image(t, kv.NewState())
					retried = retryTimeout
				}
				require.InEpsilon(t, int64(retried/retryPause), failures.Load(), 0.5, "retries are paced")
				db, state = open(t, fs, 0)
				require.Equal(t, want, image(t, state))
				require.NoError(t, db.Close())
			})
		})
	}
}
