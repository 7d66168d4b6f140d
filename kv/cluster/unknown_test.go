package cluster

import (
	"testing"

	"github.com/tenet-go/tenet/internal/selftest/indoubt"
)

// A remote client sends its reads and its writes over different connections.
func TestAfterErrUnknownARemoteReadDecides(t *testing.T) {
	inDoubtAt(t, small, callers["remote"], indoubt.SlowDisk, func(t *testing.T, d doubtful) { d.keys.ReadThenRetry(t) })
}
