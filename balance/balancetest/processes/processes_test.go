package processes

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestMain(m *testing.M) {
	processtest.Main()
	goleak.VerifyTestMain(m)
}

func climb(t *testing.T, r *run) evidence.Rung {
	t.Helper()
	sample.Deep(t)
	t.Parallel()
	r.say = t.Logf
	rung := r.evidence(t.Context(), processtest.Options{Seed: 1, Dir: t.TempDir()})
	if rung.Outcome == evidence.NotRun {
		t.Skip(rung.Result)
	}
	t.Log(rung.Result)
	return rung
}

func TestThePoolFollowsCrashesAndRestarts(t *testing.T) {
	r := climb(t, &run{patience: processtest.HealTime})
	require.Equal(t, evidence.Holds, r.Outcome, r.Result)
	require.Equal(t, 1, r.Figures["crashes"])
	require.NotEmpty(t, r.Figures["faults"])
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(req *http.Request) (*http.Response, error) { return f(req) }

// A slow machine may break another check first, so only the outcome is compared.
func TestPlantedBugsAreFound(t *testing.T) {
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
		t.Run(name, func(t *testing.T) {
			r := climb(t, &run{patience: time.Second, spoil: func(next *balance.Transport) http.RoundTripper {
				return roundTripper(func(req *http.Request) (*http.Response, error) {
					before(next.Pool)
					return next.RoundTrip(req)
				})
			}})
			require.Equal(t, evidence.Violated, r.Outcome, r.Result)
		})
	}
}
