package evidence

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/smt"
)

// Proofs returns the names of the models in Folder that end in "Proof". Their
// invariants are proved for constants of any size.
func (s *Specification) Proofs() (names []string) {
	if s.Files == nil {
		return nil
	}
	configs, _ := fs.Glob(s.Files, path.Join(s.Folder, "*Proof.cfg")) // a malformed pattern has no files
	for _, config := range configs {
		names = append(names, strings.TrimSuffix(path.Base(config), ".cfg"))
	}
	return names
}

// proofs reports one row for each proof, which Go checks from its certificates.
// With Deep, a second row has the result of an SMT solver.
func (c *climb) proofs(ctx context.Context) {
	for _, name := range c.Specification.Proofs() {
		if !c.wants(checkProof) || c.skipped(ctx, 1, checkProof) {
			return
		}
		c.proof(ctx, name, smt.Options{NoTest: !c.Deep})
		if !c.Deep {
			continue
		}
		if solver, err := smt.FindSolver(); err != nil {
			c.report(Rung{Rung: 1, Name: checkProof, Outcome: NotRun, Result: fmt.Sprintf("%s.cfg by a solver: %v", name, err)})
		} else {
			c.proof(ctx, name, smt.Options{NoTest: true, Solver: solver})
		}
	}
}

func (c *climb) proof(ctx context.Context, name string, o smt.Options) {
	begin, config := time.Now(), path.Join(c.Specification.Folder, name+".cfg")
	o.Progress = func(done, total int) { c.Say("proof %s: %d of %d", config, done, total) }
	r := Rung{Rung: 1, Name: checkProof, Outcome: Undecided}
	switch result, err := c.Specification.prove(ctx, name, o); {
	case err != nil:
		r.Result, r.Details = config+" cannot be checked", err.Error()
	case result.Proved:
		describeProof(&r, config, result, o.Solver)
	default:
		r.Result = config + " is not proved: see tenet spec prove"
		if result.Count(smt.Failed) > 0 || len(result.NotTaken) > 0 || result.Test != nil && result.Test.Verdict != check.OK {
			r.Outcome = Violated
		}
		for _, x := range result.Obligations {
			if x.Status == smt.Failed || x.Status == smt.Undecided {
				r.Details += fmt.Sprintf("%s: %s\n", x.Status, x.Name)
			}
		}
		for _, claim := range result.NotProved {
			r.Details += fmt.Sprintf("not proved: %s\n", claim)
		}
	}
	c.add(begin, r)
}

func (s *Specification) prove(ctx context.Context, name string, o smt.Options) (*smt.Result, error) {
	model, err := s.load(name)
	if err != nil {
		return nil, err
	}
	text, err := fs.ReadFile(s.Files, path.Join(s.Folder, name+".cert"))
	if err == nil {
		o.Certificates, err = smt.ParseCertificates(string(text))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s.cert: %w", name, err)
	}
	return smt.Prove(ctx, model, o)
}

// describeProof fills in the row of a proof that has passed.
func describeProof(r *Rung, config string, result *smt.Result, solver *smt.Solver) {
	prover, how := "go", "checked in Go from certificates"
	if solver != nil {
		prover = filepath.Base(solver.String())
		if how = "proved by " + prover; len(result.Certified()) > 0 {
			how += fmt.Sprintf(", except %d from certificates", len(result.Certified()))
		}
	} else if slices.ContainsFunc(result.Obligations, func(o smt.Obligation) bool { return o.Searched }) {
		how = "proved in Go; certificates are missing or stale: run tenet spec prove --save"
	}
	proved := result.Count(smt.Proved)
	r.Outcome, r.Result = Holds, fmt.Sprintf("%s, for any size: %d lemmas, %d actions, %d obligations %s", config, result.Lemmas, result.Actions, proved, how)
	r.Figures = Figures{"proof": config, "prover": prover, "lemmas": result.Lemmas, "actions": result.Actions, "obligations": proved}
}
