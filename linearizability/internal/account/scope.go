package account

import "github.com/tenet-go/tenet/linearizability/history"

// scopeEvidence describes the values of history.Operation.Scope.
type scopeEvidence struct {
	function map[history.Value]string // the first one of each scope
	// shared has the scope of another function, unlike the paths /get and /put.
	shared *history.Operation
}

func (s *scopeEvidence) observe(op *history.Operation) {
	if op.Scope == nil {
		return
	}
	if s.function == nil {
		s.function = map[history.Value]string{}
	}
	if f, seen := s.function[*op.Scope]; !seen {
		s.function[*op.Scope] = op.F
	} else if f != op.F {
		keep(&s.shared, op)
	}
}

func (a *Account) scopeQuestion() question {
	q := question{topic: scopes, usual: "ignored"}
	when := always
	switch {
	case len(a.scopes.function) > 1 && a.scopes.shared != nil:
		q.example = a.scopes.shared
	case a.arguments.offered():
		q.example = a.arguments.example()
		_, _, hasKey := splitKey(q.example.Input)
		// The argument may be a placeholder, a token or a copy of the result.
		if !hasKey || !a.arguments.hasPairs || q.example == a.arguments.echo {
			when = ifInvalid
		}
	}
	q.offer("keys", when, true)
	return q
}

// rewriteScope makes the scope of op part of its key.
func rewriteScope(op *history.Operation) {
	if op.Key.IsNil() {
		op.Key = *op.Scope
	} else {
		op.Key = history.List(*op.Scope, op.Key)
	}
	op.Scope = nil
}
