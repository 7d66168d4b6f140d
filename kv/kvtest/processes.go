package kvtest

import (
	"time"

	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/service"
	kvservice "github.com/tenet-go/tenet/internal/harness/services/kv"
)

// processes is the store as it runs in production.
var processes = describe("kv", kvservice.Description)

func describe(program string, d *service.Description) faultrun.Config {
	// With small snapshots, nodes start from one.
	c := faultrun.Describe(program, d, service.Settings{"election-timeout": "200ms", "snapshot-bytes": "8192", "clients": "2"})
	c.Time = 3 * time.Second
	return c
}
