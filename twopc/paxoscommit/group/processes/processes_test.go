//go:build extended

package processes

import (
	"testing"
	"time"

	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestTransfersAreAtomic(t *testing.T) { faultruntest.Holds(t, config, 2*time.Second) }
