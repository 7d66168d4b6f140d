//go:build extended

package ledger

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/harness/servicetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestSimulated(t *testing.T) { servicetest.Simulated(t, System) }
func TestInProcess(t *testing.T) { servicetest.InProcess(t, Description) }

func TestSimulatedPersistent(t *testing.T) { servicetest.Simulated(t, PersistentSystem) }
func TestInProcessPersistent(t *testing.T) { servicetest.InProcess(t, PersistentDescription) }
