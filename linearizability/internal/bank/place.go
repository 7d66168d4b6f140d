package bank

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/model"
)

// This file finds the configurations that have one read more.

// window returns the known operations that are not placed in c, and that may come
// before its next read or be that read. They are those called before the horizon,
// which is the first return of such a read. next is where the window ends in known.
func (s *search) window(c *config) (ops []int32, next int, horizon int32) {
	horizon = engine.Never
	ops = slices.Clone(c.open)
	for _, i := range ops {
		if s.isRead(i) {
			horizon = min(horizon, s.p.Return[i])
		}
	}
	for next = c.next; next < len(s.known) && s.p.Call[s.known[next]] < horizon; next++ {
		i := s.known[next]
		ops = append(ops, i)
		if s.isRead(i) {
			horizon = min(horizon, s.p.Return[i])
		}
	}
	return ops, next, horizon
}

// placement is the search for the transfers that come before a read.
type placement struct {
	*search
	from   *config
	ops    []int32 // its window
	next   int
	budget int

	read  int32
	shown []bool // by account
	// missing is what the chosen transfers still have to add to each shown
	// account. wrong counts the shown accounts for which it is not 0.
	missing []int64
	wrong   int
	// chosen are the transfers that come before the read.
	chosen []int32

	// until is the end of the moment of the read. optional has the transfers that
	// are open then, and left counts the undecided ones of each account.
	until    int32
	optional []int32
	left     []int32
	// counts is the usage, and banned marks groups that an earlier branch has tried.
	counts []int32
	banned []bool
}

// expand adds the configurations that follow c to the next level.
func (s *search) expand(c *config, budget int) {
	ops, next, horizon := s.window(c)
	accounts := len(s.start)
	pl := &placement{
		search: s, from: c, ops: ops, next: next, budget: budget,
		shown: make([]bool, accounts), missing: make([]int64, accounts), left: make([]int32, accounts),
	}
	var reads, byReturn []int32
	for _, i := range ops {
		if s.isRead(i) {
			reads = append(reads, i)
		} else {
			byReturn = append(byReturn, i)
		}
	}
	slices.SortFunc(byReturn, func(a, b int32) int { return cmp.Compare(s.p.Return[a], s.p.Return[b]) })
	// A read that fits as it is changes nothing, so it is best placed at once.
	for _, read := range reads {
		followsTransfer := len(byReturn) > 0 && s.p.Return[byReturn[0]] < s.p.Call[read]
		if followsTransfer {
			break
		}
		if pl.begin(read); pl.wrong == 0 {
			pl.emit()
			return
		}
	}
	for _, read := range reads {
		pl.begin(read)
		pl.tryMoments(byReturn, horizon)
	}
}

// begin starts with a read, and no transfers.
func (pl *placement) begin(read int32) {
	pl.read, pl.chosen, pl.wrong = read, pl.chosen[:0], 0
	showsAll := pl.p.Action(read).Op == model.ReadAll
	for account, balance := range pl.from.balances {
		pl.shown[account] = showsAll && account != outside
		pl.missing[account] = pl.usual - balance
	}
	for _, s := range pl.sights[pl.p.Class[read]] {
		pl.shown[s.account] = true
		pl.missing[s.account] = s.balance - pl.from.balances[s.account]
	}
	for account := range pl.missing {
		if pl.isWrong(int32(account)) {
			pl.wrong++
		}
	}
}

func (pl *placement) isWrong(account int32) bool {
	return pl.shown[account] && pl.missing[account] != 0
}

// choose puts a transfer before the read.
func (pl *placement) choose(i int32) {
	t := pl.transferOf(i)
	pl.chosen = append(pl.chosen, i)
	pl.credit(t.from, -t.amount)
	pl.credit(t.to, t.amount)
}

// undo takes back the last choice.
func (pl *placement) undo() {
	last := len(pl.chosen) - 1
	t := pl.transferOf(pl.chosen[last])
	pl.chosen = pl.chosen[:last]
	pl.credit(t.from, t.amount)
	pl.credit(t.to, -t.amount)
}

func (pl *placement) credit(account int32, amount int64) {
	if pl.isWrong(account) {
		pl.wrong--
	}
	pl.missing[account] -= amount
	if pl.isWrong(account) {
		pl.wrong++
	}
}

// tryMoments tries the read just before each return that it overlaps, up to the
// horizon. byReturn has the transfers of the window.
func (pl *placement) tryMoments(byReturn []int32, horizon int32) {
	p := pl.p
	var open []int32 // the transfers that are called before the moment, and return at it or later
	uncalled := pl.ops
	for k := 0; !pl.isOver(); k++ {
		pl.until = horizon
		if k < len(byReturn) {
			pl.until = min(horizon, p.Return[byReturn[k]])
		}
		for ; len(uncalled) > 0 && p.Call[uncalled[0]] < pl.until; uncalled = uncalled[1:] {
			if !pl.isRead(uncalled[0]) {
				open = append(open, uncalled[0])
			}
		}
		if pl.until > p.Call[pl.read] {
			pl.tryOpen(open)
		}
		if pl.until == horizon {
			return
		}
		pl.choose(byReturn[k])
		at := slices.Index(open, byReturn[k])
		open = slices.Delete(open, at, at+1)
	}
}

// tryOpen tries the subsets of the open transfers.
func (pl *placement) tryOpen(open []int32) {
	pl.optional = pl.optional[:0]
	for _, i := range open {
		t := pl.transferOf(i)
		// Any other transfer makes no difference to the read, and can follow it.
		if t.from != t.to && (pl.shown[t.from] || pl.shown[t.to]) {
			pl.optional = append(pl.optional, i)
			pl.left[t.from]++
			pl.left[t.to]++
		}
	}
	// In this order the accounts are finished early, which shows wrong choices early.
	slices.SortFunc(pl.optional, func(a, b int32) int {
		s, t := pl.transferOf(a), pl.transferOf(b)
		return cmp.Compare(max(t.from, t.to), max(s.from, s.to))
	})
	finishedWrong := 0
	for account := range int32(len(pl.left)) {
		if pl.isFinishedWrong(account) {
			finishedWrong++
		}
	}
	pl.decide(pl.optional, finishedWrong)
	clear(pl.left)
}

// isFinishedWrong reports whether only transfers of unknown outcome can correct an account.
func (pl *placement) isFinishedWrong(account int32) bool {
	return pl.left[account] == 0 && pl.isWrong(account)
}

// decide tries the first undecided transfer after the read, and before it.
// finishedWrong counts the accounts for which isFinishedWrong holds.
func (pl *placement) decide(undecided []int32, finishedWrong int) {
	if pl.isOver() || !pl.affords(finishedWrong, pl.budget) {
		return
	}
	if len(undecided) == 0 {
		pl.makeUp(pl.budget)
		return
	}
	t := pl.transferOf(undecided[0])
	goOn := func() {
		count := finishedWrong
		for _, account := range [...]int32{t.from, t.to} {
			if pl.isFinishedWrong(account) {
				count++
			}
		}
		pl.decide(undecided[1:], count)
	}
	pl.left[t.from]--
	pl.left[t.to]--
	goOn()
	pl.choose(undecided[0])
	goOn()
	pl.undo()
	pl.left[t.from]++
	pl.left[t.to]++
}

// affords reports whether a budget of transfers of unknown outcome may suffice to
// correct a number of accounts.
func (pl *placement) affords(accounts, budget int) bool {
	switch {
	case accounts == 0:
		return true
	case pl.firstUncertain > pl.until:
		return false
	case (accounts+1)/2 > budget: // a transfer changes two accounts
		pl.isCut = true
		return false
	}
	return true
}

// makeUp tries transfers of unknown outcome for what is still missing.
func (pl *placement) makeUp(budget int) {
	if pl.wrong == 0 {
		pl.emit()
		return
	}
	if pl.isOver() || !pl.affords(pl.wrong, budget) {
		return
	}
	if pl.counts == nil {
		pl.counts = slices.Clone(pl.from.used.counts)
		pl.banned = make([]bool, len(pl.groups))
	}
	// Some transfer must correct the first wrong account. Each branch excludes
	// the groups of the earlier ones, so that no subset is tried twice.
	account := int32(0)
	for !pl.isWrong(account) {
		account++
	}
	var tried []int32
	for _, g := range pl.groupsOf[account] {
		ops := pl.groups[g].ops
		if pl.p.Call[ops[0]] > pl.until { // and so are all later groups
			break
		}
		unused := ops[pl.counts[g]:]
		if pl.banned[g] || len(unused) == 0 || pl.p.Call[unused[0]] > pl.until {
			continue
		}
		if budget == 1 && !pl.corrects(pl.groups[g].transfer, account) {
			pl.isCut = true
			continue
		}
		pl.choose(unused[0])
		pl.counts[g]++
		pl.makeUp(budget - 1)
		pl.counts[g]--
		pl.undo()
		pl.banned[g] = true
		tried = append(tried, g)
	}
	for _, g := range tried {
		pl.banned[g] = false
	}
}

// corrects reports whether a transfer adds just what an account is missing.
func (pl *placement) corrects(t transfer, account int32) bool {
	if t.to == account {
		return pl.missing[account] == t.amount
	}
	return pl.missing[account] == -t.amount
}

// emit adds the configuration after the chosen transfers and the read.
func (pl *placement) emit() {
	// In the order of their calls, the transfers respect real time.
	placed := make([]int32, len(pl.chosen), len(pl.chosen)+1)
	copy(placed, pl.chosen)
	slices.Sort(placed)
	c := &config{next: pl.next, transfers: pl.from.transfers, used: pl.from.used}
	for _, i := range pl.ops {
		if _, isPlaced := slices.BinarySearch(placed, i); isPlaced {
			c.transfers++
		} else if i != pl.read {
			c.open = append(c.open, i)
		}
	}
	if slices.ContainsFunc(placed, pl.p.Pending) {
		c.used = pl.usageOf(pl.counts)
	}
	if !pl.add(c) {
		return
	}
	c.balances = pl.from.balances
	if len(placed) > 0 {
		c.balances = slices.Clone(c.balances)
	}
	for _, i := range placed {
		pl.transferOf(i).applyTo(c.balances)
	}
	c.last = &step{append(placed, pl.read), pl.from.last}
}
