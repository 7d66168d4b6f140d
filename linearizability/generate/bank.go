package generate

import "github.com/tenet-go/tenet/linearizability/history"

// bank has accounts that start at 0, and refuses to overdraw them.
type bank struct{ balances []int64 }

func newBank(r *run) object {
	const defaultAccounts = 3
	accounts := r.options.Keys
	if accounts == 0 {
		accounts = defaultAccounts
	}
	return &bank{make([]int64, accounts)}
}

func (o *bank) invoke(r *run, _ *client) (string, history.Value) {
	from := r.rng.IntN(len(o.balances))
	if r.happens(r.options.Reads) {
		if r.rng.IntN(8) == 0 {
			return "read", history.Int(int64(from))
		}
		return "read", history.Nil
	}
	const defaultMaxAmount = 100
	maxAmount := int64(r.options.Values)
	if maxAmount == 0 {
		maxAmount = defaultMaxAmount
	}
	amount := 1 + r.rng.Int64N(maxAmount)
	if o.balances[from] < amount {
		return "deposit", history.List(history.Int(int64(from)), history.Int(amount))
	}
	to := r.rng.Int64N(int64(len(o.balances)))
	return "transfer", history.List(history.Int(int64(from)), history.Int(to), history.Int(amount))
}

func (o *bank) apply(op *history.Operation) (history.Value, result) {
	if account, isOne := op.Input.Int(); isOne {
		return history.Int(o.balances[account]), done
	}
	if op.F == "read" {
		entries := make([]history.Entry, len(o.balances))
		for account, balance := range o.balances {
			entries[account] = history.Entry{Key: history.Int(int64(account)), Value: history.Int(balance)}
		}
		return history.Map(entries...), done
	}
	var arguments []int64
	for _, v := range op.Input.Elems() {
		n, _ := v.Int()
		arguments = append(arguments, n)
	}
	if op.F == "deposit" {
		o.balances[arguments[0]] += arguments[1]
		return op.Input, done
	}
	from, to, amount := arguments[0], arguments[1], arguments[2]
	if o.balances[from] < amount {
		return history.Nil, cannot
	}
	o.balances[from] -= amount
	o.balances[to] += amount
	return op.Input, done
}

// changeBalances changes the result of a read. A read of all accounts keeps its total.
func changeBalances(r *changer, op *history.Operation) (history.Value, bool) {
	if op.F != "read" {
		return history.Nil, false
	}
	if balance, isOne := op.Output.Int(); isOne {
		return history.Int(balance + 1), true
	}
	entries := op.Output.Entries()
	a, b := &entries[r.rng.IntN(len(entries))], &entries[r.rng.IntN(len(entries))]
	a.Value, b.Value = b.Value, a.Value
	return history.Map(entries...), true
}
