package bank

import (
	"fmt"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// outside is the account from which deposits come, and to which withdrawals go.
// No read shows it.
const outside = 0

// transfer is the effect of a class of operations.
type transfer struct {
	from, to int32
	amount   int64
}

func (t transfer) applyTo(balances []int64) {
	balances[t.from] -= t.amount
	balances[t.to] += t.amount
}

// sight is the balance that a read shows of one account.
type sight struct {
	account int32
	balance int64
}

// uncertain is a group of equal transfers of unknown outcome.
type uncertain struct {
	transfer
	ops []int32 // in the order of their calls
}

// ledger is a problem with numbered accounts.
type ledger struct {
	p        *engine.Problem
	accounts map[history.Value]int32
	start    []int64 // by account
	usual    int64
	// transfers and sights are by class.
	transfers []transfer
	sights    [][]sight
	// known are the operations that returned, in the order of their calls.
	known []int32
	reads int
	// groups has the other transfers, and groupsOf those that touch each account.
	groups   []uncertain
	groupsOf [][]int32
	// firstUncertain is the first call of a transfer of unknown outcome.
	firstUncertain int32
	// isClosed is true if no money enters or leaves the bank.
	isClosed bool
}

func newLedger(p *engine.Problem, start model.Ledger) *ledger {
	others, usual := start.Balances()
	l := &ledger{
		p: p, usual: usual, isClosed: true, firstUncertain: engine.Never,
		accounts: map[history.Value]int32{history.Nil: outside}, start: []int64{outside: 0},
		transfers: make([]transfer, len(p.Classes)), sights: make([][]sight, len(p.Classes)),
	}
	for _, e := range others {
		account := l.number(e.Key)
		l.start[account], _ = e.Value.Int()
	}
	for class, a := range p.Classes {
		if a.Op == model.Other {
			amount, _ := a.C.Int()
			l.transfers[class] = transfer{l.number(a.A), l.number(a.B), amount}
			l.isClosed = l.isClosed && !a.A.IsNil() && !a.B.IsNil()
			continue
		}
		entries := a.A.Entries()
		l.sights[class] = make([]sight, len(entries))
		for k, e := range entries {
			balance, _ := e.Value.Int()
			l.sights[class][k] = sight{l.number(e.Key), balance}
		}
	}
	l.sortOperations()
	return l
}

// number returns the number of an account.
func (l *ledger) number(account history.Value) int32 {
	n, isKnown := l.accounts[account]
	if !isKnown {
		n = int32(len(l.start))
		l.accounts[account] = n
		l.start = append(l.start, l.usual)
	}
	return n
}

// sortOperations fills known and groups.
func (l *ledger) sortOperations() {
	l.groupsOf = make([][]int32, len(l.start))
	groupOfClass := map[int32]int32{}
	for i := range int32(l.p.Len()) {
		if !l.p.Pending(i) {
			l.known = append(l.known, i)
			if l.isRead(i) {
				l.reads++
			}
			continue
		}
		t := l.transferOf(i)
		if l.isRead(i) || t.from == t.to || t.amount == 0 { // it explains nothing
			continue
		}
		l.firstUncertain = min(l.firstUncertain, l.p.Call[i])
		group, isKnown := groupOfClass[l.p.Class[i]]
		if !isKnown {
			group = int32(len(l.groups))
			groupOfClass[l.p.Class[i]] = group
			l.groups = append(l.groups, uncertain{transfer: t})
			l.groupsOf[t.from] = append(l.groupsOf[t.from], group)
			l.groupsOf[t.to] = append(l.groupsOf[t.to], group)
		}
		l.groups[group].ops = append(l.groups[group].ops, i)
	}
}

func (l *ledger) isRead(i int32) bool { return l.p.Action(i).Op != model.Other }

func (l *ledger) transferOf(i int32) transfer { return l.transfers[l.p.Class[i]] }

// impossibleRead returns the witness of a read that no transfers can explain, or
// nil. The search would have to try all subsets of the transfers to find that out.
func (l *ledger) impossibleRead() *engine.Witness {
	// A read of all accounts leaves out only those with the usual balance, so
	// the sums can be compared without knowing how many accounts there are.
	var surplus int64
	for _, balance := range l.start[outside+1:] {
		surplus += balance - l.usual
	}
	for _, i := range l.known {
		a := l.p.Action(i)
		if !l.isRead(i) {
			continue
		}
		if !a.B.IsNil() {
			return l.blame(i, "impossible balance", "cannot happen, whichever transfers took effect")
		}
		created := -surplus
		for _, s := range l.sights[l.p.Class[i]] {
			created += s.balance - l.usual
		}
		switch {
		case !l.isClosed || a.Op != model.ReadAll || created == 0:
		case created > 0:
			return l.blame(i, "wrong total", fmt.Sprintf("shows %d more in total than the accounts had at the start", created))
		default:
			return l.blame(i, "wrong total", fmt.Sprintf("shows %d less in total than the accounts had at the start", -created))
		}
	}
	return nil
}

// blame returns the witness of a read, with the transfers that may or may not
// come before it.
func (l *ledger) blame(read int32, pattern, predicate string) *engine.Witness {
	p := l.p
	w := &engine.Witness{Pattern: pattern, Reason: p.Describe(read) + " " + predicate + ".", Cut: p.Return[read]}
	for i := int32(0); int(i) < p.Len() && p.Call[i] < w.Cut; i++ {
		if i == read || !l.isRead(i) && p.Return[i] > p.Call[read] {
			w.Ops = append(w.Ops, i)
		}
	}
	return w
}
