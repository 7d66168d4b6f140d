package evidencetest

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/picture"
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Rules requires that the proved rules allow each step of the code, in the quick
// models (or those of -models) and in the simulations of Protocol.Rules. With
// TENET_FULL it makes all runs instead of a quarter, and each rule must fire.
// The SPECIFICATION of a proof must be Init /\ [][Next]_vars of the same module.
func Rules(t *testing.T, p *evidence.Protocol) {
	collectLess(t)
	for _, tie := range p.Rules {
		require.True(t, proved(t, p, &tie), "no *Proof.cfg of %s has the Init and Next of %s", p.Name, tie.Module)
		var searched []*evidence.Model
		for i := range p.Models {
			if m := &p.Models[i]; chosen(t, p, m) && (*models != "" || !slices.Contains(tie.Deep, m.Name)) {
				searched = append(searched, m)
			}
		}
		tie.Runs = slices.Clone(tie.Runs)
		for i := range tie.Runs {
			tie.Runs[i].Runs.Default = sample.Of(tie.Runs[i].Runs.Default)
		}
		r, err := tie.Check(t.Context(), p, searched, evidence.Options{Seed: 1})
		require.NoError(t, err)
		if r.Violation != nil {
			var report strings.Builder
			require.NoError(t, schedule.Report(&report, r.Violation, ""))
			picture.Log(t, r.System, r.Violation)
			t.Fatalf("%s: %v\n%s", r.System.Name, r.Violation, &report)
		}
		t.Logf("%s: models %v: %+v; %d runs: %+v", tie.Module, r.Models, r.Searched, r.Runs, r.Simulated)
		require.Positive(t, r.Searched.Steps+r.Simulated.Steps)
		if sample.Full() && *models == "" {
			require.Empty(t, r.Unfired(), "these rules never fired")
		}
	}
}

// proved reports whether one of the protocol's proofs is about the same initial
// predicate and next-state relation as the tie.
func proved(t *testing.T, p *evidence.Protocol, tie *evidence.Rules) bool {
	return slices.ContainsFunc(p.Specification.Proofs(), func(name string) bool {
		m, err := p.Specification.Load(name)
		require.NoError(t, err)
		if m.Config.Specification == nil {
			return false
		}
		spec := m.Spec.Root.Lookup(m.Config.Specification.Text)
		return spec.Module.Name+".tla" == path.Base(tie.Module) &&
			strings.HasPrefix(syntax.PrintExpr(spec.Body), `Init /\ [][`+cmp.Or(tie.Next, "Next")+"]_")
	})
}

// RulesReject requires that the protocol's first module of rules rejects some
// injected bugs. want maps the name of each bug to a part of the error.
func RulesReject(t *testing.T, p *evidence.Protocol, want map[string]string) {
	for name, why := range want {
		t.Run(name, func(t *testing.T) {
			s, err := p.System("--planted=" + name)
			require.NoError(t, err)
			s.Monitor, err = p.Rules[0].Monitor(s)
			require.NoError(t, err)
			r, err := exhaustive.CheckMonitor(t.Context(), s, exhaustive.Options{})
			require.NoError(t, err)
			require.NotNil(t, r.Violation)
			require.ErrorContains(t, r.Violation.Why, why)
		})
	}
}
