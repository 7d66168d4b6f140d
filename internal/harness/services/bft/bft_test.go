//go:build extended

package bft_test

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/servicetest"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestSimulated(t *testing.T) { servicetest.Simulated(t, grouptest.System) }

func TestInProcess(t *testing.T) {
	d := *grouptest.System.Description
	if !sample.Full() { // TLS and signatures are costly
		d.Settings = service.Merge(d.Settings, []service.Setting{
			service.Choice("extremes", "off"), service.Choice("clients", "1"), service.Choice("think", "3s"),
		})
	}
	servicetest.InProcess(t, &d)
}
