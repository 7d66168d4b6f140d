package model

import (
	"fmt"
	"math"
	"strconv"

	"github.com/tenet-go/tenet/linearizability/history"
)

// The functions of a bank.
const (
	bankTransfer Op = iota + 1
	bankDeposit
	bankWithdraw
	bankRead
)

var bankVerbs = bankFunctions.verbs()

// Decode returns the actions that [Bank] describes. It skips a transfer that
// returned false, since the bank has refused it.
func (m *bank) Decode(op *history.Operation) (Action, error) {
	verb, err := bankVerbs.find(op.F, "transfer, deposit, withdraw or read")
	if err != nil || op.Status == history.Fail {
		return Action{}, err
	}
	known := op.Status == history.OK
	if verb == bankRead {
		if !known {
			return Action{}, nil
		}
		return m.decodeRead(op)
	}
	if done, isBool := op.Output.Bool(); known && isBool && !done {
		return Action{}, nil
	}
	a, err := decodeMove(op, verb)
	a.Known = known
	return a, err
}

// decodeMove decodes a transfer, a deposit or a withdrawal.
func decodeMove(op *history.Operation, verb Op) (Action, error) {
	names, expected := []string{"account", "amount"}, "{:account A :amount N} or [A N]"
	if verb == bankTransfer {
		names, expected = []string{"from", "to", "amount"}, "{:from A :to B :amount N} or [A B N]"
	}
	parts, isComplete := partsOf(op.Input, names)
	if !isComplete {
		return Action{}, fmt.Errorf("%s takes %s, got %s", op.F, expected, clip(op.Input))
	}
	given := parts[len(parts)-1]
	amount, isAmount := money(given)
	if !isAmount {
		return Action{}, fmt.Errorf("%s of %s: %s", op.F, clip(given), expectedMoney)
	}
	a := Action{Op: Other, C: history.Int(amount)}
	switch verb {
	case bankDeposit:
		a.B = accountOf(parts[0])
	case bankWithdraw:
		a.A = accountOf(parts[0])
	default:
		a.A = accountOf(parts[0])
		a.B = accountOf(parts[1])
	}
	return a, nil
}

// partsOf returns the named fields of a map, or the elements of a list with one
// for each name. None of them may be nil.
func partsOf(v history.Value, names []string) (parts []history.Value, isComplete bool) {
	if v.Kind() == history.KindList {
		parts = v.Elems()
	} else {
		for _, name := range names {
			part, _ := field(v, name)
			parts = append(parts, part)
		}
	}
	for _, part := range parts {
		if part.IsNil() {
			return nil, false
		}
	}
	return parts, len(parts) == len(names)
}

// decodeRead decodes a read that succeeded. Without an argument it is a read of
// all accounts.
func (m *bank) decodeRead(op *history.Operation) (Action, error) {
	entries, err := balancesOfRead(op)
	if err != nil {
		return Action{}, fmt.Errorf("%s returned %s: %w", op.F, clip(op.Output), err)
	}
	a := Action{Op: Read, Known: true, ReadOnly: true, A: history.Map(entries...)}
	// A table with one column for values repeats the result as the argument.
	repeatsResult := op.Input == op.Output && op.Input.Len() > 0
	if op.Input.IsNil() || repeatsResult {
		a.Op = ReadAll
	}
	for _, e := range entries {
		balance, isInt := e.Value.Int()
		switch {
		case !isInt:
			a.B = history.String("no balance in account " + e.Key.String())
		case balance < 0 && !m.overdrafts:
			a.B = history.String("an overdraft of account " + e.Key.String())
		}
	}
	return a, nil
}

// balancesOfRead returns the accounts that a read shows, with their balances.
func balancesOfRead(op *history.Operation) ([]history.Entry, error) {
	asked, result := op.Input, op.Output
	namesOne := !asked.IsNil() && asked.Kind() != history.KindList && asked.Kind() != history.KindSet && asked.Kind() != history.KindMap
	namesSeveral := asked.Kind() == history.KindList && asked != result
	switch {
	case result.Kind() == history.KindMap:
	case namesOne:
		result = history.Map(history.Entry{Key: asked, Value: result})
	case namesSeveral && result.Kind() == history.KindList:
		if asked.Len() != result.Len() {
			return nil, fmt.Errorf("expected one balance for each of the accounts %s", clip(asked))
		}
		var entries []history.Entry
		balances := result.Elems()
		for i, account := range asked.Elems() {
			entries = append(entries, history.Entry{Key: account, Value: balances[i]})
		}
		result = history.Map(entries...)
	}
	return balancesIn(result)
}

// balancesIn returns the entries of a map from accounts to balances. In a list,
// the accounts are the positions, from 0. Each balance is an integer or nil.
func balancesIn(v history.Value) ([]history.Entry, error) {
	var entries []history.Entry
	switch v.Kind() {
	case history.KindMap:
		entries = v.Entries()
	case history.KindList:
		for i, balance := range v.Elems() {
			entries = append(entries, history.Entry{Key: history.Int(int64(i)), Value: balance})
		}
	default:
		return nil, fmt.Errorf("expected the balances by account, such as %s", `{"a" 100, "b" 50}`)
	}
	seen := make(map[history.Value]bool, len(entries))
	for i, e := range entries {
		account := accountOf(e.Key)
		if account.IsNil() || seen[account] {
			return nil, fmt.Errorf("account %s: expected a different name for each account", clip(e.Key))
		}
		seen[account] = true
		entries[i].Key = account
		if e.Value.IsNil() {
			continue
		}
		balance, isAmount := money(e.Value)
		if !isAmount {
			return nil, fmt.Errorf("account %s has %s: %s", clip(e.Key), clip(e.Value), expectedMoney)
		}
		entries[i].Value = history.Int(balance)
	}
	return entries, nil
}

// accountOf returns one spelling for each account. JSON has to write the account
// 7 as "7" where it is the key of a map, and EDN may write "a" as :a.
func accountOf(v history.Value) history.Value {
	name, isText := v.Text()
	if !isText {
		return v
	}
	if n, err := strconv.ParseInt(name, 10, 64); err == nil && strconv.FormatInt(n, 10) == name {
		return history.Int(n)
	}
	if v.Kind() == history.KindString {
		return v
	}
	return history.String(name)
}

const expectedMoney = "expected an integer of 64 bits (log fractions in the smallest unit, such as cents)"

// money returns an integer, which may be written as 30.0.
func money(v history.Value) (int64, bool) {
	if n, isInt := v.Int(); isInt {
		return n, true
	}
	const exact = 1 << 53 // a larger float may have been rounded
	x, isFloat := v.Float()
	if !isFloat || x != math.Trunc(x) || math.Abs(x) >= exact {
		return 0, false
	}
	return int64(x), true
}
