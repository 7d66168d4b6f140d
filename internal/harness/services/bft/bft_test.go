package bft_test

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/internal/harness/servicetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestSimulated(t *testing.T) { servicetest.Simulated(t, grouptest.System) }
func TestInProcess(t *testing.T) { servicetest.InProcess(t, grouptest.System.Description) }
