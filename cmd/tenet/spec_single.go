package main

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/modules"
)

// single notes that only one engine can check the model, so that there is
// nothing to compare.
func (r *specReport) single(why string) {
	r.Outcome, r.ExitCode, r.Why = outcomeSingle, exitSpecOther, why
}

// onlyTLCCanLoad reports whether a model has failed to load because it needs a
// feature of TLC.
func onlyTLCCanLoad(err error) bool {
	if override, ok := errors.AsType[*tla.OverrideError](err); ok {
		return override.Loadable
	}
	if load, ok := errors.AsType[*tla.LoadError](err); ok {
		return load.Part == tla.Support
	}
	_, temporal := errors.AsType[*tla.TemporalError](err)
	return temporal
}

// leaveOutAdvice matches the remedy at the end of an error that works only with the
// engine go.
var leaveOutAdvice = regexp.MustCompile(`[,;] or [^,;]* with --(leave-out-temporal|ignore-java)$`)

// unsupported reports whether an evaluation failed because the engine go does
// not support a feature.
func unsupported(err error) bool {
	var failed *eval.Error
	return errors.As(err, &failed) && failed.Kind == eval.Unsupported
}

// unnamed describes what is checked for a program whose configuration names no
// invariant and no property.
func unnamed(p *eval.Program) string {
	var all []string
	if p.CheckDeadlock {
		all = append(all, "deadlock")
	}
	if len(p.Assumptions) > 0 {
		all = append(all, "assumptions")
	}
	if len(all) == 0 && p.HasAssertions() {
		all = append(all, "Asserts")
	}
	if len(all) == 0 {
		return "the configuration names nothing to check"
	}
	return "only " + strings.Join(all, " and ")
}

// beyondTLC returns the keywords of a configuration that TLC 2.18 does not have.
func beyondTLC(c *config.Config) (keywords []string) {
	if c.Postcondition != nil {
		keywords = append(keywords, "POSTCONDITION")
	}
	if c.Alias != nil {
		keywords = append(keywords, "ALIAS")
	}
	return keywords
}

// Messages of TLC for a module, a keyword or a Unicode operator that it does
// not have.
var (
	missingModule = regexp.MustCompile(`Cannot find source file for module (\w+)`)
	noKeyword     = regexp.MustCompile(`found an error in the configuration file at line \d+\s+It was expecting a keyword`)
	noUnicode     = regexp.MustCompile(`Lexical error at .*Encountered: "\\u`)
)

// unreadable reports why TLC cannot read a model that the engine go has checked.
// It returns "" if TLC can read it.
func (r *specReport) unreadable(o *opinion) string {
	if o.Outcome != outcomeFailed || o.ExitCode == r.ExitCode {
		return ""
	}
	if m := missingModule.FindStringSubmatch(o.Text); m != nil {
		if _, known := modules.Find(m[1]); known {
			return "TLC has no module " + m[1]
		}
	}
	if noUnicode.MatchString(o.Text) {
		return "TLC has no operators in Unicode"
	}
	if len(r.beyondTLC) > 0 && noKeyword.MatchString(o.Text) {
		return fmt.Sprintf("TLC has no %s in configurations", strings.Join(r.beyondTLC, " and no "))
	}
	return ""
}
