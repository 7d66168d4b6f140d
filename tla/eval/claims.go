package eval

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// The model checker, the checker of traces and the prover each cover a part of
// what a model can ask for. This file describes the other parts, so that none of
// them passes a model that it has checked only in part. Each description has the
// form "name (place): reason; remedy".

// leaveOutTemporal names the option of package tla, and the flag that sets it.
const leaveOutTemporal = "leave it out (LeaveOutTemporal, --leave-out-temporal)"

// ignoredClaims describes the statements of a configuration that claim something,
// and that the engine does not have.
func ignoredClaims(c *config.Config) (claims []string) {
	for _, keyword := range c.Ignored {
		if keyword.Text == config.Reward {
			continue
		}
		claims = append(claims, fmt.Sprintf("%s (%s:%v): the engine does not support it; remove it from the configuration", keyword.Text, c.File, keyword.Pos))
	}
	return claims
}

// TemporalClaims describes the temporal properties for a checker that cannot
// check them, for the given reason. It returns nil with LeaveOutTemporal.
func (p *Program) TemporalClaims(reason string) (claims []string) {
	if p.LeaveOutTemporal {
		return nil
	}
	var described []string // a quantifier over nodes makes one formula for each
	for _, f := range p.Temporal {
		if slices.Contains(described, f.Property) {
			continue
		}
		described = append(described, f.Property)
		claims = append(claims, fmt.Sprintf("%s (%s:%v): %s; %s", f.Property, f.File, f.Span.Start, reason, leaveOutTemporal))
	}
	return claims
}

// Restrictions describes the conjuncts of the SPECIFICATION other than the initial
// predicate, [][Next]_v and fairness, for a checker that cannot check them. They
// may exclude behaviors that Next allows. It returns nil with LeaveOutTemporal.
func (p *Program) Restrictions(reason string) (claims []string) {
	if p.LeaveOutTemporal {
		return nil
	}
	for _, q := range p.assumed {
		if q.kind == fairnessPart {
			continue // it excludes no finite behavior
		}
		claim := fmt.Sprintf("a conjunct of %s (%s:%v): %s; %s", p.model.Specification.Text, q.scope.file, q.expr.Place().Start, reason, leaveOutTemporal)
		if !slices.Contains(claims, claim) {
			claims = append(claims, claim)
		}
	}
	return claims
}

// SearchClaims describes what only a search of all states can check: each
// POSTCONDITION, and CHECK_DEADLOCK TRUE. A configuration without CHECK_DEADLOCK
// claims nothing about deadlock, although the model checker looks for it.
func (p *Program) SearchClaims() (claims []string) {
	const why = "only the model checker checks it; use a configuration without it"
	for _, n := range p.model.Postconditions() {
		claims = append(claims, fmt.Sprintf("POSTCONDITION %s (%s:%v): %s", n.Text, p.model.File, n.Pos, why))
	}
	if p.ClaimsNoDeadlock() {
		claims = append(claims, fmt.Sprintf("CHECK_DEADLOCK TRUE (%s): %s", p.model.File, why))
	}
	return claims
}

// ClaimsNoDeadlock reports whether the configuration says CHECK_DEADLOCK TRUE.
func (p *Program) ClaimsNoDeadlock() bool {
	return p.model != nil && p.model.CheckDeadlock != nil && *p.model.CheckDeadlock
}

// HasProperties reports whether the program has an invariant or a property that is
// to be checked.
func (p *Program) HasProperties() bool {
	safety := len(p.Invariants) + len(p.StateProperties) + len(p.InitialProperties) + len(p.StepProperties)
	return safety > 0 || len(p.Temporal) > 0 && !p.LeaveOutTemporal
}

// HasAssertions reports whether a module of the user calls Assert, as the
// translation of PlusCal's assert does.
func (p *Program) HasAssertions() bool {
	if p.spec == nil {
		return false
	}
	found := false
	for _, module := range p.spec.Modules {
		if module.Standard {
			continue
		}
		syntax.Inspect(module.Syntax, func(n syntax.Node) bool {
			if call, ok := n.(*syntax.Apply); ok && isAssert(p.spec.Info.Uses[call].Object) {
				found = true
			}
			return !found
		})
	}
	return found
}

// isAssert reports whether an object is the Assert of module TLC, under any name.
func isAssert(o *semantic.Object) bool {
	for o != nil && o.Inner != nil {
		o = o.Inner
	}
	return o != nil && o.Name == "Assert" && o.Module != nil && o.Module.Name == "TLC"
}
