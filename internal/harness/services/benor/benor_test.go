//go:build extended

package benor

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/harness/servicetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestSimulated(t *testing.T) { servicetest.Simulated(t, System) }
func TestInProcess(t *testing.T) { servicetest.InProcess(t, Description) }
