package account

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

// argumentKeys is the evidence that the arguments of all calls include a key. A read
// has no other use for an argument, so a model that ignores one may merge the keys.
type argumentKeys struct {
	// ignored is a successful call whose argument the model ignores. echo is one whose
	// result repeats that argument: some recorders copy the result into the invocation.
	ignored, echo *history.Operation
	// ruledOut is true once a call has no key in its argument.
	ruledOut bool
	// isUnsplit is true if splitKey finds no key in an argument that must have one.
	isUnsplit bool
	// hasPairs is true if an argument has both a key and a value.
	hasPairs bool
	// mayRewrite is true for a whole history. In a stream it is too late to change
	// the key when a call completes.
	mayRewrite bool
	// names are the parts of the first ignored arguments, and parts those of the first
	// arguments that the model uses and that have several.
	names, parts []history.Value
	// keys are those that splitKey finds in the latter.
	keys []history.Value
}

// maxParts limits each list of argumentKeys.
const maxParts = 64

// example returns a call whose argument may be a key that splitKey finds, or nil.
func (k *argumentKeys) example() *history.Operation {
	switch {
	case k.ruledOut || k.isUnsplit:
		return nil
	case k.ignored != nil && (k.hasPairs || len(k.names) > 1):
		return k.ignored
	case k.hasPairs && k.mayRewrite:
		return k.echo
	}
	return nil
}

func (k *argumentKeys) offered() bool { return k.mayRewrite && k.example() != nil }

// recursIn reports whether an ignored argument is one of the values.
func (k *argumentKeys) recursIn(values []history.Value) bool {
	return slices.ContainsFunc(k.names, func(name history.Value) bool { return slices.Contains(values, name) })
}

func (a *Account) observeKeys(op *history.Operation) {
	k := &a.arguments
	// The arguments of these models have keys of their own, or any meaning.
	if a.builtIn == "" || a.builtIn == "etcd" || a.builtIn == "multi-register" || op.Input.IsNil() {
		k.ruledOut = true
	}
	if k.ruledOut {
		return
	}
	isIgnored := a.ignores(op, history.Nil, op.Output)
	key, rest, hasKey := splitKey(op.Input)
	k.hasPairs = k.hasPairs || hasKey && (op.Input.Len() > 1 || !rest.IsNil())
	isBareKey := isIgnored && op.Input.Len() == 0
	parts := partsOf(op.Input)
	switch {
	case !isIgnored && !hasKey && len(parts) < 2:
		k.ruledOut = true
	case !isIgnored:
		k.parts = remember(k.parts, parts...)
		k.keys = remember(k.keys, key)
	case op.Status != history.OK:
	case op.Input == op.Output && !a.ignores(op, op.Input, history.Nil):
		keep(&k.echo, op)
	default:
		keep(&k.ignored, op)
		k.names = remember(k.names, parts...)
	}
	k.isUnsplit = k.isUnsplit || !hasKey && !isBareKey
}

// remember adds the values that a list lacks, up to maxParts.
func remember(list []history.Value, values ...history.Value) []history.Value {
	for _, v := range values {
		if len(list) < maxParts && !v.IsNil() && !slices.Contains(list, v) {
			list = append(list, v)
		}
	}
	return list
}

// partsOf returns the elements of a list, the values of a map, or the words of a text.
func partsOf(v history.Value) []history.Value {
	var parts []history.Value
	switch v.Kind() {
	case history.KindList:
		return v.Elems()
	case history.KindMap:
		for _, e := range v.Entries() {
			parts = append(parts, e.Value)
		}
	case history.KindString:
		text, _ := v.Text()
		for _, word := range strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" ,;=|", r) }) {
			parts = append(parts, wordValue(word))
		}
	default:
		parts = append(parts, v)
	}
	return parts
}

// wordValue returns a word as a reader would return it in a cell of its own.
func wordValue(word string) history.Value {
	if n, err := strconv.ParseInt(word, 10, 64); err == nil {
		return history.Int(n)
	}
	return history.String(word)
}

// NamesKey returns a call whose ignored argument may name a key, or nil.
func (a *Account) NamesKey() *history.Operation {
	k := &a.arguments
	answer, settled := a.chosen.Answer(topics[scopes])
	if settled && answer != "keys" || k.ruledOut || k.example() == nil && !k.recursIn(k.parts) {
		return nil
	}
	return k.ignored
}

// doubtOfKeys returns why a violation is undecided although no reading removes it, or "".
// An argument may have a key in a place where splitKey does not look.
func (a *Account) doubtOfKeys() string {
	k := &a.arguments
	op := a.NamesKey()
	if op == nil || !k.mayRewrite || !k.recursIn(k.parts) || k.offered() && k.recursIn(k.keys) {
		return ""
	}
	return fmt.Sprintf("the history is invalid as one object, but the argument %.60s of %s on line %d is ignored, and may name a key: "+
		"give the key a role in a --mapping, or pass --reading scopes=ignored (in Go, Operation.Key or history.Readings)", op.Input, op.F, op.CallLine)
}

// splitKey divides a value as --independent does. A list may also have only the key.
func splitKey(v history.Value) (key, rest history.Value, hasKey bool) {
	if v.Kind() == history.KindList && v.Len() == 1 {
		return v.Elems()[0], history.Nil, true
	}
	e := history.Event{Type: history.EventOK, Value: v}
	_ = e.Independent("") // a completion without a key is no error
	return e.Key, e.Value, !e.Key.IsNil()
}

// rewriteKey moves the key from the argument of op to its Key.
func rewriteKey(op *history.Operation) {
	key, rest, hasKey := splitKey(op.Input)
	if !hasKey {
		key, rest = op.Input, history.Nil
	}
	// A result such as ["x"] is a collection, and does not repeat the key.
	if again, result, hasKey := splitKey(op.Output); hasKey && again == key && (op.Output.Len() > 1 || op.Output.Kind() == history.KindMap) {
		op.Output = result
	}
	if !op.Key.IsNil() { // such as a field of a hash
		key = history.List(op.Key, key)
	}
	op.Key, op.Input = key, rest
}
