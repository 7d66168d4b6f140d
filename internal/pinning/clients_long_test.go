//go:build extended

package pinning_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
)

// The client's cluster is down for a minute, and a stranger gets one of its addresses.
func TestAClientWaitsForItsCluster(t *testing.T) {
	for name, given := range map[string][]string{
		"all addresses": {"p0", "p1", "p2"}, "the reused address": {"p2"}, "a DNS name": {"service"},
	} {
		t.Run(name, func(t *testing.T) {
			eachService(t, func(t *testing.T, w *world) {
				disks := w.found("p0", "p1", "p2")
				w.dns.set("p0", "p1", "p2")
				c := w.connect(given...)
				w.stop("p0", "p1", "p2")
				w.found("s0", "s1", "p2")
				time.Sleep(time.Minute)
				err := c.add(w.soon(), "refused")
				require.ErrorContains(t, err, "another cluster with the same name")
				require.NotErrorIs(t, err, replicated.ErrReplaced)

				w.stop("s0", "s1", "p2")
				w.restart(disks, "p0", "p1", "p2")
				w.requireWritesTo(c, "second", "p0", "p1")
			})
		})
	}
}
