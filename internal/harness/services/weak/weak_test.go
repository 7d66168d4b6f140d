//go:build extended

package weak

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/harness/servicetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestSimulatedCausal(t *testing.T)   { servicetest.Simulated(t, CausalSystem) }
func TestSimulatedEventual(t *testing.T) { servicetest.Simulated(t, EventualSystem) }
func TestInProcessCausal(t *testing.T)   { servicetest.InProcess(t, CausalDescription) }
func TestInProcessEventual(t *testing.T) { servicetest.InProcess(t, EventualDescription) }
