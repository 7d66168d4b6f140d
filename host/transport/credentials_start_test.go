package transport

import (
	"context"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/tlsfiles"
)

func TestFirstLoadWaitsForAReplacement(t *testing.T) {
	start := func(c *TLS) error {
		node, err := Start(Config{Self: 1, Cluster: "test", Handler: newInbox(), TLS: c})
		if err == nil {
			err = node.Close()
		}
		return err
	}
	synctest.Test(t, func(t *testing.T) {
		ca := newAuthority(t)
		// halfway returns files whose key is replaced after d.
		halfway := func(d time.Duration) *TLS {
			c, next := ca.issue(t.TempDir(), "node", later()), ca.issue(t.TempDir(), "node", later())
			require.NoError(t, os.Rename(next.Cert, c.Cert))
			timer := time.AfterFunc(d, func() { assert.NoError(t, os.Rename(next.Key, c.Key)) })
			t.Cleanup(func() { timer.Stop() })
			return c
		}
		require.NoError(t, start(halfway(tlsfiles.Timeout/2)))
		require.ErrorContains(t, start(halfway(time.Hour)), "private key does not match")

		// A joining node dials before it starts its transport.
		_, err := halfway(tlsfiles.Timeout / 2).await(t.Context())
		require.NoError(t, err)

		begin := time.Now()
		ended, end := context.WithCancel(t.Context())
		end()
		_, _, err = halfway(time.Hour).client(ended, nil)
		require.ErrorContains(t, err, "private key does not match")
		require.ErrorIs(t, start(&TLS{Cert: "missing", Key: "missing", CA: "missing"}), os.ErrNotExist)
		require.Zero(t, time.Since(begin), "virtual time")
	})
}
