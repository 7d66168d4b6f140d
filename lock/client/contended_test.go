package client

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestContendedLocksAreForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c contendedLocks
		for range 2 {
			c.add(nil, "first")
			time.Sleep(contendedFor - time.Second)
			c.add(nil, "second")
			time.Sleep(contendedFor - time.Second)
			require.True(t, c.has("first"))
			time.Sleep(2 * time.Second)
			require.False(t, c.has("first"))
			require.False(t, c.has("second"))
		}
	})
}
