package scale

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// roster is the set of replicas that a [Loop] has decided on, by their numbers.
//
// A number below Next that is not in Wanted is retired, and stays so forever. This
// makes a stale roster harmless: what it calls retired is retired in every later
// one. It also lets a new leader finish a drain without a record of it.
//
// The methods return a new roster, and leave the receiver as it is.
type roster struct {
	// Next is the number of the next new replica.
	Next int64 `json:"next"`
	// Wanted is sorted.
	Wanted []int64 `json:"wanted"`
}

// maxNumber bounds the numbers of replicas, so that Next cannot overflow.
const maxNumber = 1 << 53

func (r roster) valid() bool {
	var previous int64
	for _, n := range r.Wanted {
		if n <= previous {
			return false
		}
		previous = n
	}
	return previous < r.Next && r.Next <= maxNumber
}

func (r roster) wants(n int64) bool {
	_, found := slices.BinarySearch(r.Wanted, n)
	return found
}

// adopt adds the listed replicas that are newer than the roster. There are such
// replicas after the store was lost or restored.
func (r roster) adopt(l listing) roster {
	r.Wanted = slices.Clone(r.Wanted)
	for _, n := range l.numbers {
		if n >= r.Next {
			r.Wanted = append(r.Wanted, n)
			r.Next = n + 1
		}
	}
	return r
}

// grow adds new replicas until there are count.
func (r roster) grow(count int) roster {
	r.Wanted = slices.Clone(r.Wanted)
	for len(r.Wanted) < count {
		r.Wanted = append(r.Wanted, r.Next)
		r.Next++
	}
	return r
}

// retire removes replicas.
func (r roster) retire(numbers []int64) roster {
	r.Wanted = filter(r.Wanted, func(n int64) bool { return !slices.Contains(numbers, n) })
	return r
}

// missing returns the wanted replicas that are not listed.
func (r roster) missing(l listing) []int64 {
	return filter(r.Wanted, func(n int64) bool { return !l.has(n) })
}

// unready returns the wanted replicas that are not listed as ready.
func (r roster) unready(l listing) []int64 {
	return filter(r.Wanted, func(n int64) bool { return !l.ready[n] })
}

// retired returns the listed replicas that must be drained and stopped.
func (r roster) retired(l listing) []int64 {
	return filter(l.numbers, func(n int64) bool { return n < r.Next && !r.wants(n) })
}

// follow returns the roster after a decision. If a scale-down cannot be executed in
// full, it also corrects the decision. unstarted are the replicas whose last start
// has failed, and troubled means that the round has had a problem.
func (r roster) follow(d Decision, l listing, unstarted []int64, troubled bool) (roster, Decision) {
	current := len(r.Wanted)
	if d.Replicas >= current {
		return r.grow(d.Replicas), d
	}
	surplus := current - d.Replicas
	expendable, because := r.expendable(l, unstarted)
	if troubled {
		expendable, because = nil, "the source of the load or the platform has a problem"
	}
	if len(expendable) >= surplus {
		return r.retire(expendable[:surplus]), d
	}
	d.set(current-len(expendable), Blocked, "%s; the count would otherwise be %d", because, d.Replicas)
	return r.retire(expendable), d.from(current)
}

// expendable returns the replicas that a scale-down may retire, in the order in
// which it takes them. If that is not all of them, it also returns the reason.
func (r roster) expendable(l listing, unstarted []int64) (numbers []int64, because string) {
	// Otherwise replicas that cannot be drained would pile up with each peak.
	if len(r.retired(l)) > 0 {
		return nil, "the replicas of the last scale-down have not stopped yet"
	}
	// A replica that is merely not listed may be serving, if the list is wrong. One
	// that fails to start can be given up, or an exhausted quota would block forever.
	if missing := r.missing(l); len(missing) > 0 {
		numbers = filter(missing, func(n int64) bool { return slices.Contains(unstarted, n) })
		slices.Reverse(numbers)
		return numbers, "the platform does not list all replicas"
	}
	// Those that serve nothing go first. Then the newest go, whose caches are coldest.
	ready := filter(r.Wanted, func(n int64) bool { return l.ready[n] })
	numbers = slices.Concat(ready, r.unready(l))
	slices.Reverse(numbers)
	return numbers, ""
}

// filter returns a new slice with the numbers for which keep holds.
func filter(numbers []int64, keep func(int64) bool) (kept []int64) {
	for _, n := range numbers {
		if keep(n) {
			kept = append(kept, n)
		}
	}
	return kept
}

// listing is what a platform has listed. The zero value lists nothing.
type listing struct {
	// numbers is sorted.
	numbers []int64
	// ready has an entry for each of the numbers.
	ready map[int64]bool
}

func (l listing) has(n int64) bool {
	_, listed := l.ready[n]
	return listed
}

// readListing returns the replicas that belong to a service. Its error describes
// the entries that it has left out, and the listing is usable despite it.
func readListing(service string, replicas []Replica) (listing, error) {
	l := listing{ready: make(map[int64]bool, len(replicas))}
	var foreign, repeated error
	for _, r := range replicas {
		n, ok := replicaNumber(service, r.Name)
		switch {
		case !ok:
			foreign = fmt.Errorf("the platform lists %.100q, expected only names such as %q: "+
				"list only the replicas that the loop has started", r.Name, replicaName(service, 1))
		case l.has(n):
			repeated = fmt.Errorf("the platform lists %s twice: Start must do nothing if the replica exists", r.Name)
		default:
			l.numbers = append(l.numbers, n)
			l.ready[n] = r.Ready
		}
	}
	slices.Sort(l.numbers)
	return l, errors.Join(foreign, repeated)
}

func replicaName(service string, n int64) string { return service + "-" + strconv.FormatInt(n, 10) }

// replicaNumber is the inverse of replicaName.
func replicaNumber(service, name string) (n int64, ok bool) {
	n, err := strconv.ParseInt(strings.TrimPrefix(name, service+"-"), 10, 64)
	return n, err == nil && n > 0 && n < maxNumber && replicaName(service, n) == name
}
