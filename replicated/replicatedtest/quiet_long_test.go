//go:build extended

package replicatedtest_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/tenet-go/tenet/replicated"
)

// The followers get no request here, and their connections to the leader stay up.
func TestAQuietGroupReplacesAStalledLeader(t *testing.T) {
	// With the shorter timeouts, the group is idle before the stall pauses the leader.
	for _, timeout := range []time.Duration{300 * time.Millisecond, 900 * time.Millisecond, 3 * time.Second} {
		for _, leases := range []bool{false, true} {
			configure := func(c *replicated.Config) {
				c.Quiet = true
				c.ElectionTimeout = timeout
				c.Leases = leases
			}
			t.Run(fmt.Sprintf("timeout %v, leases %v", timeout, leases), func(t *testing.T) {
				run(t, configure, stallTheQuietLeader)
			})
		}
	}
}
