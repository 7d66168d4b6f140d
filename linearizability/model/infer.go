package model

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/initial"
)

// InferInit takes the initial value that each register shows. If all show the
// same, that is also the value of the registers that show none.
func (m *register) InferInit(h *history.History) (Model, string) {
	if m.hasInit {
		return m, ""
	}
	shown := initial.Of(m, h).Shown()
	if initial.AllAre(shown, history.Nil) {
		return m, ""
	}
	inferred := *m
	if initial.AllAre(shown, shown[0].Value) {
		inferred.init = shown[0].Value
		return &inferred, whyInitial(shown[0], "")
	}
	var why string
	inferred.inits, why = initials(shown, m.init, "key")
	return &inferred, why
}

// InferInit takes nil for the initial value of each key, unless h shows another
// one.
func (m *kv) InferInit(h *history.History) (Model, string) {
	if m.hasInit {
		return m, ""
	}
	inferred := *m
	var reasons []string
	if m.emptyIsMissing(h) {
		inferred.init, inferred.missing = emptyText, emptyText
		reasons = append(reasons, `a missing key reads as "": no operation found nil, and one found "" that nothing had written`)
	}
	var why string
	inferred.inits, why = initials(initial.Of(&inferred, h).Shown(), inferred.init, "key")
	if why != "" {
		reasons = append(reasons, why)
	}
	if len(reasons) == 0 {
		return m, ""
	}
	return &inferred, strings.Join(reasons, "; ")
}

var emptyText = history.String("")

// emptyIsMissing reports whether a missing key reads as "", as it does for most
// clients in Go.
func (m *kv) emptyIsMissing(h *history.History) bool {
	found, written := false, false
	var accesses []initial.Access
	for i := range h.Operations {
		op := &h.Operations[i]
		accesses = m.AppendAccesses(accesses[:0], op)
		for _, a := range accesses {
			switch {
			case a.Kind == initial.Writes || a.Kind == initial.Changes:
				written = written || a.Value == emptyText
			case a.Value == emptyText:
				found = found || a.Kind == initial.Finds
			case a.Value.IsNil() && namesValues(op.F):
				return false
			}
		}
	}
	if !found || !written {
		return found
	}
	return slices.ContainsFunc(initial.Of(m, h).Shown(), func(f initial.Find) bool { return f.Value == emptyText && !f.ByCAS })
}

// namesValues reports whether a function of kv spells out the values that it finds.
// The others only report whether the key exists.
func namesValues(f string) bool {
	f = normalize(f)
	return f != "put-if-absent" && f != "delete-existing"
}

// InferInit takes the initial value that each counter shows. If all show the
// same, that is also the value of the counters that show none.
func (m counter) InferInit(h *history.History) (Model, string) {
	if m.hasInit {
		return m, ""
	}
	shown := initial.Of(m, h).Shown()
	if initial.AllAre(shown, history.Int(m.init)) {
		return m, ""
	}
	if initial.AllAre(shown, shown[0].Value) {
		m.init, _ = shown[0].Value.Int()
		return m, whyInitial(shown[0], "")
	}
	inits, why := initials(shown, history.Int(m.init), "key")
	m.inits = &inits
	return m, why
}

// InferInit takes nil for the initial value of each register, unless h shows
// another one.
func (m *multiRegister) InferInit(h *history.History) (Model, string) {
	if m.hasInit {
		return m, ""
	}
	inferred := *m
	var why string
	inferred.inits, why = initials(initial.Of(m, h).Shown(), m.init, "register")
	if why == "" {
		return m, ""
	}
	return &inferred, why
}

// initials returns the shown values that differ from the usual one, and a sentence
// that says why. In the sentence, what is the word for the objects that have these
// values.
func initials(shown []initial.Find, usual history.Value, what string) (map[history.Value]history.Value, string) {
	const maxReasons = 3
	inits := map[history.Value]history.Value{}
	var reasons []string
	for _, f := range shown {
		if f.Value == usual {
			continue
		}
		inits[f.Key] = f.Value
		if len(reasons) == maxReasons {
			continue
		}
		of := ""
		if !f.Key.IsNil() {
			of = " of " + what + " " + f.Key.String()
		}
		reasons = append(reasons, whyInitial(f, of))
	}
	if len(inits) > maxReasons {
		reasons = append(reasons, fmt.Sprintf("and %d %ss more", len(inits)-maxReasons, what))
	}
	return inits, strings.Join(reasons, "; ")
}

func whyInitial(f initial.Find, of string) string {
	where := ""
	if f.Op.ReturnLine > 0 {
		where = fmt.Sprintf(" (line %d)", f.Op.ReturnLine)
	}
	return fmt.Sprintf("the initial value%s is %s: %s found it%s before anything could have written it",
		of, clip(f.Value), f.Op.Who(), where)
}
