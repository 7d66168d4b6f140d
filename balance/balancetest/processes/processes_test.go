//go:build extended

package processes

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestThePoolFollowsCrashesAndRestarts(t *testing.T) {
	r := faultruntest.Holds(t, config, 0)
	require.Equal(t, 1, r.Figures["crashes"])
	require.NotEmpty(t, r.Figures["faults"])
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(req *http.Request) (*http.Response, error) { return f(req) }

// A slow machine may break another check first, so only the outcome is compared.
func TestPlantedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	for name, before := range map[string]func(*balance.Pool){
		"requests leak": func(p *balance.Pool) { p.PickKey("") },
		"verdicts are forgotten": func(p *balance.Pool) {
			var all []balance.Backend
			for _, s := range p.Status() {
				all = append(all, s.Backend)
			}
			p.Update(nil)
			p.Update(all)
		},
	} {
		c := config
		c.New = func() faultrun.Workload {
			return &run{spoil: func(next *balance.Transport) http.RoundTripper {
				return roundTripper(func(req *http.Request) (*http.Response, error) {
					before(next.Pool)
					return next.RoundTrip(req)
				})
			}}
		}
		t.Run(name, func(t *testing.T) {
			faultruntest.Finds(t, c, 1, faultruntest.Bug{Program: program, Timeout: time.Second})
		})
	}
}
