//go:build extended

package client

import (
	"fmt"
	"testing"
	"time"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/lock"
)

func TestAHotLockServesNearItsCapacity(t *testing.T) {
	const ms = time.Millisecond
	everyOtherReads := func(i int) uint64 { return []uint64{1, lock.Unlimited}[i%2] }
	for name, l := range map[string]load{
		"lock":         {clients: 1, hold: 15 * ms, timeout: 500 * ms},
		"no work":      {clients: 3, timeout: 200 * ms},
		"many clients": {clients: 200, hold: 15 * ms, timeout: 500 * ms},
		"slow holders": {clients: 3, hold: 100 * ms, timeout: time.Second},
		"semaphore":    {clients: 3, hold: 60 * ms, timeout: 500 * ms, limit: func(int) uint64 { return 3 }},
		"readers":      {clients: 3, hold: 15 * ms, timeout: 500 * ms, limit: everyOtherReads},
	} {
		for _, factor := range []int{2, 10} {
			t.Run(fmt.Sprint(name, " times ", factor), func(t *testing.T) {
				if name != "lock" {
					sample.Deep(t)
				}
				hotCluster(t, l.clients, func(t *testing.T, clients []*Locks) { l.overload(t, clients, factor) })
			})
		}
	}
}
