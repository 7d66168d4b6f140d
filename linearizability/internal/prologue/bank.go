package prologue

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// This file has the prologues of a bank.

// maxStarts bounds the initial balances that one read may allow for an account.
const maxStarts = 1 << 10

// maxReads bounds the reads that narrow down the initial balance of an account.
const maxReads = 200

// bankAccount is what the reads show about the initial balance of an account.
type bankAccount struct {
	// uncalled are its transfers that no read has reached, and open those that
	// the latest read may or may not include. settled is the sum of the others.
	uncalled, open []change
	settled        int64
	// starts are the possible initial balances, or nil before any read. If
	// isPartial is true, there are more.
	starts    []int64
	isPartial bool
	reads     int
}

// change is what a transfer adds to one account.
type change struct {
	*history.Operation
	amount int64
}

// balances returns the deposits of each combination of initial balances that the
// reads allow. There are none if the user has given the balances.
func (o *object) balances() []Prologue {
	if m, ok := o.model.(interface{ UsualInit() (history.Value, bool) }); ok {
		if _, isGiven := m.UsualInit(); isGiven {
			return nil
		}
	}
	accounts := o.bankAccounts()
	for _, c := range o.calls {
		if c.action.Op != model.Other {
			narrowByRead(accounts, c)
		}
	}
	// One combination may be the empty start, and one more shows that the list is incomplete.
	const enough = limit + 2
	combinations := [][]history.Entry{nil}
	for _, name := range slices.SortedFunc(maps.Keys(accounts), history.Compare) {
		starts := accounts[name].starts
		if starts == nil { // no read shows the account
			continue
		}
		var longer [][]history.Entry
		for _, balances := range combinations {
			for k, start := range starts[:min(len(starts), enough-len(longer))] {
				if k > 0 {
					balances = slices.Clone(balances)
				}
				longer = append(longer, append(balances, history.Entry{Key: name, Value: history.Int(start)}))
			}
		}
		combinations = longer
	}
	if o.AnyOrder { // any read may be the first
		combinations = append(combinations, o.firstBalances())
	}
	var all []Prologue
	for _, balances := range combinations {
		if p := o.deposits(balances); len(p.ops) > 0 {
			all = append(all, p)
		}
	}
	return all
}

// bankAccounts returns all accounts, with their transfers.
func (o *object) bankAccounts() map[history.Value]*bankAccount {
	accounts := map[history.Value]*bankAccount{}
	of := func(name history.Value) *bankAccount {
		if accounts[name] == nil {
			accounts[name] = &bankAccount{}
		}
		return accounts[name]
	}
	for _, c := range o.calls {
		if c.action.Op != model.Other {
			for _, e := range c.action.A.Entries() {
				of(e.Key)
			}
			continue
		}
		amount, _ := c.action.C.Int()
		from, to := of(c.action.A), of(c.action.B)
		from.uncalled = append(from.uncalled, change{c.Operation, -amount})
		to.uncalled = append(to.uncalled, change{c.Operation, amount})
	}
	delete(accounts, history.Nil) // the other side of deposits and withdrawals
	return accounts
}

// firstBalances returns the result of the first read that shows money.
func (o *object) firstBalances() []history.Entry {
	for _, c := range o.calls {
		if c.action.Op != model.Other && len(o.deposits(c.action.A.Entries()).ops) > 0 {
			return c.action.A.Entries()
		}
	}
	return nil
}

// deposits returns the prologue that gives empty accounts their balances.
func (o *object) deposits(balances []history.Entry) Prologue {
	p := o.prologue("starts with " + history.Map(balances...).String())
	for i, e := range balances {
		if amount, _ := e.Value.Int(); amount != 0 {
			p.ops = append(p.ops, o.operation("deposit", history.List(e.Key, e.Value), int64(i), int64(i)))
		}
	}
	return p
}

// narrowByRead applies a read to the accounts that it shows.
func narrowByRead(accounts map[history.Value]*bankAccount, read call) {
	if read.action.Op == model.Read {
		for _, e := range read.action.A.Entries() {
			accounts[e.Key].narrow(read, e.Key)
		}
		return
	}
	for name, account := range accounts {
		account.narrow(read, name)
	}
}

// narrow keeps the initial balances that a read allows. Reads must come in the
// order of their calls.
func (a *bankAccount) narrow(read call, name history.Value) {
	if len(a.starts) == 1 || a.reads == maxReads {
		return
	}
	a.reads++
	shown, _ := read.action.A.Lookup(name)
	balance, _ := shown.Int() // 0 if a read of all accounts leaves it out
	starts, isPartial := a.startsFor(read, balance)
	switch {
	case a.starts == nil || a.isPartial:
		a.starts, a.isPartial = starts, isPartial
	case !isPartial:
		common := slices.DeleteFunc(starts, func(start int64) bool {
			_, isAllowed := slices.BinarySearch(a.starts, start)
			return !isAllowed
		})
		if len(common) == 0 {
			// No start explains both reads. Those so far show the violation best.
			a.reads = maxReads
			return
		}
		a.starts = common
	}
}

// startsFor returns, in ascending order, the initial balances from which a read may
// find a balance.
func (a *bankAccount) startsFor(read call, balance int64) (starts []int64, isPartial bool) {
	for len(a.uncalled) > 0 && a.uncalled[0].Call <= read.Return {
		a.open = append(a.open, a.uncalled[0])
		a.uncalled = a.uncalled[1:]
	}
	var stillOpen []change
	for _, c := range a.open {
		if c.Status == history.OK && c.Return < read.Call {
			a.settled += c.amount
		} else {
			stillOpen = append(stillOpen, c)
		}
	}
	a.open = stillOpen
	starts = []int64{balance - a.settled}
	for _, c := range a.open {
		if c.Call > read.Return { // it overlaps an earlier, longer read
			break
		}
		if len(starts) > maxStarts {
			return starts, true
		}
		for _, start := range slices.Clone(starts) {
			starts = append(starts, start-c.amount)
		}
		slices.Sort(starts)
		starts = slices.Compact(starts)
	}
	return starts, false
}
