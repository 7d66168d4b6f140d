package account

import "github.com/tenet-go/tenet/linearizability/history"

// argumentKeys is the evidence that the arguments of all calls include a key. A read
// has no other use for an argument, so a model that ignores one may merge the keys.
type argumentKeys struct {
	// ignored is a successful call whose argument the model ignores.
	ignored *history.Operation
	// ruledOut is true once a call has no key in its argument.
	ruledOut bool
	// hasPairs is true if an argument has both a key and a value.
	hasPairs bool
	// mayRewrite is true for a whole history. In a stream it is too late to change
	// the key when a call completes.
	mayRewrite bool
}

func (k *argumentKeys) likely() bool { return k.ignored != nil && k.hasPairs && !k.ruledOut }

func (k *argumentKeys) offered() bool { return k.mayRewrite && k.likely() }

func (a *Account) observeKeys(op *history.Operation) {
	k := &a.arguments
	if k.ruledOut {
		return
	}
	// The arguments of these models have keys of their own, or any meaning.
	if a.builtIn == "" || a.builtIn == "etcd" || a.builtIn == "multi-register" || !op.Key.IsNil() || op.Input.IsNil() {
		k.ruledOut = true
		return
	}
	_, _, isPair := splitKey(op.Input)
	isIgnored := a.ignores(op, history.Nil, op.Output)
	isBareKey := isIgnored && op.Input.Len() == 0
	k.ruledOut = !isPair && !isBareKey
	// Some recorders copy the result of a read into its invocation.
	if isIgnored && op.Status == history.OK && op.Input != op.Output {
		keep(&k.ignored, op)
	}
	k.hasPairs = k.hasPairs || isPair
}

// NamesKey returns a call whose ignored argument may name a key, or nil.
func (a *Account) NamesKey() *history.Operation {
	answer, settled := a.chosen.Answer(topics[scopes])
	if !a.arguments.likely() || settled && answer != "keys" {
		return nil
	}
	return a.arguments.ignored
}

// splitKey divides a value as --independent does.
func splitKey(v history.Value) (key, rest history.Value, isPair bool) {
	e := history.Event{Type: history.EventOK, Value: v}
	_ = e.Independent("") // a completion without a key is no error
	return e.Key, e.Value, !e.Key.IsNil()
}

// rewriteKey moves the key from the argument of op to its Key.
func rewriteKey(op *history.Operation) {
	key, rest, isPair := splitKey(op.Input)
	if !isPair {
		key, rest = op.Input, history.Nil
	}
	op.Key, op.Input = key, rest
	if again, result, isPair := splitKey(op.Output); isPair && again == key {
		op.Output = result
	}
}
