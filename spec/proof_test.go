//go:build extended

package spec_test

import (
	"io/fs"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/smt"
)

// eachProof runs a test with each proof and its certificates.
func eachProof(t *testing.T, test func(*testing.T, *tla.Model, smt.Options)) {
	configs, err := fs.Glob(spec.Files, "*/*Proof.cfg")
	require.NoError(t, err)
	require.NotEmpty(t, configs)
	for _, config := range configs {
		name := strings.TrimSuffix(config, ".cfg")
		t.Run(name, func(t *testing.T) {
			m, err := tla.Load(spec.Files, config, tla.WithLibrary("abstract"))
			require.NoError(t, err)
			text, err := fs.ReadFile(spec.Files, name+".cert")
			require.NoError(t, err, "run tenet spec prove --save spec/%s", config)
			certificates, err := smt.ParseCertificates(string(text))
			require.NoError(t, err)
			test(t, m, smt.Options{Certificates: certificates, NoTest: true})
		})
	}
}

// withSolver skips a test unless -deep is given and the solver is installed.
func withSolver(t *testing.T, name string) *smt.Solver {
	if !*deep {
		t.Skipf("it takes minutes: go test -tags extended ./spec -run %s -deep -timeout 1h", t.Name())
	}
	s, err := smt.NewSolver(name)
	if err != nil {
		t.Skip(err)
	}
	return s
}

func TestCertificatesAreCurrent(t *testing.T) {
	sample.Deep(t)
	eachProof(t, func(t *testing.T, m *tla.Model, o smt.Options) {
		o.NoTest = false
		r, err := smt.Prove(t.Context(), m, o)
		require.NoError(t, err)
		for _, x := range r.Obligations {
			assert.False(t, x.Searched, "%s: run tenet spec prove --save", x.Name)
		}
		require.True(t, r.Proved)
		require.Empty(t, r.Assumed, "add them as ASSUMEs")
		require.Empty(t, r.NotProved)
		require.Len(t, o.Certificates, r.Count(smt.Proved))
	})
}

// TestProofsAreAboutTheRules compares the translation of each lemma and action
// with the engine, on random steps of the proof's model and on pairs of states
// that are not steps.
func TestProofsAreAboutTheRules(t *testing.T) {
	sample.Deep(t)
	eachProof(t, func(t *testing.T, m *tla.Model, _ smt.Options) {
		c, err := smt.CompareOnWalks(t.Context(), m, 300)
		require.NoError(t, err)
		require.NotEmpty(t, c.True)
		t.Logf("%d pairs of states; %d formulas were true of some", c.Steps, len(c.True))
	})
}

// TestSecondOpinion has a solver confirm each certificate, so that no obligation
// rests on the certificate checker alone.
func TestSecondOpinion(t *testing.T) {
	for _, name := range []string{"z3", "cvc5"} {
		t.Run(name, func(t *testing.T) {
			solver := withSolver(t, name)
			eachProof(t, func(t *testing.T, m *tla.Model, o smt.Options) {
				o.Solver = solver
				r, err := smt.Prove(t.Context(), m, o)
				require.NoError(t, err)
				require.True(t, r.Proved)
				require.Empty(t, r.Certified(), "%s has not confirmed these", name)
			})
		})
	}
}

// TestSearchFindsTheProofs shows that the certificates can be made again.
func TestSearchFindsTheProofs(t *testing.T) {
	sample.Deep(t)
	eachProof(t, func(t *testing.T, m *tla.Model, _ smt.Options) {
		r, err := smt.Prove(t.Context(), m, smt.Options{})
		require.NoError(t, err)
		require.True(t, r.Proved)
	})
}

func TestGuardsAreNeeded(t *testing.T) {
	if !*deep {
		t.Skip("it takes minutes: go test -tags extended ./spec -run TestGuardsAreNeeded -deep -timeout 1h")
	}
	eachProof(t, func(t *testing.T, m *tla.Model, o smt.Options) {
		o.Timeout = 10 * time.Second
		all, err := smt.Weaken(t.Context(), m, o)
		require.NoError(t, err)
		for _, x := range all {
			t.Logf("%s without %s: %s %s", x.Definition, x.Text, x.Status, x.Obligation)
			assert.NotEqual(t, smt.Proved, x.Status, "%s: %s", x.Place, x.Text)
		}
	})
}
