package weak

import (
	"context"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/kv"
)

// bulkSetting is the number of further keys under planned faults. They make the
// stores split their trees, pages and listings.
var bulkSetting = service.Choice("bulk", "0 0 0 0 0 0 50 50 200 1100")

const (
	bulkPrefix = "bulk/"
	// bulkCalls is how many bulk operations a run has at most.
	bulkCalls = 4
)

// bulkKeys returns the value of bulkSetting, or 0 outside planned faults.
func bulkKeys(s service.Settings) int {
	if s["scenario"] != sim.PlannedFaults {
		return 0
	}
	if s["message-bytes"] != "" && s.Int("message-bytes") > 0 { // each key would take a round trip
		return min(s.Int("bulk"), 50)
	}
	return s.Int("bulk")
}

// sampled reports whether the last check reads a key. It lists all.
func sampled(key string) bool {
	return !strings.HasPrefix(key, bulkPrefix) || strings.HasSuffix(key, "07")
}

// bulk writes all bulk keys at once. Later calls delete or replace a range of them.
func (w *workload) bulk(ctx context.Context, c *service.Client) {
	first, count, deletes, size := 0, bulkKeys(w.Settings), false, 0
	if count <= 50 {
		size = pick(c, 0, 3000)
	}
	if w.bulks++; w.bulks > 1 {
		first, deletes = c.Rand().IntN(count), c.Rand().IntN(2) == 0
		count = min(count-first, count/2>>c.Rand().IntN(4))
	}
	c.Together(count, func(i int) {
		caller, next := w.plain(c), &write{Write: kv.Write{Key: fmt.Sprintf("%s%04d", bulkPrefix, first+i), Delete: deletes}}
		var err error
		if w.byKey[next.Key] != nil {
			next.read, next.Context, err = w.read(ctx, caller, Read, next.Key)
		}
		if err == nil {
			_ = w.write(ctx, caller, next, size) // the ledger has the outcome
		}
	})
}
