package locktest

import (
	"time"

	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/lock"
)

// processes is three real processes and a client outside, which compete for locks
// under faults.
var processes = describeProcesses("lock", lock.Description)

func describeProcesses(name string, d *service.Description) faultrun.Config {
	// Snapshots are frequent, so that nodes start from them.
	c := faultrun.Describe(name, d, service.Settings{"election-timeout": "200ms", "snapshot-bytes": "8192", "ttl": "2s"})
	c.Time, c.DeepTime = 3*time.Second, 10*time.Minute
	return c
}
