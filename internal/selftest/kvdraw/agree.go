package kvdraw

import (
	"fmt"
	"strings"

	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/selftest/agreetest"
	"github.com/tenet-go/tenet/kv"
)

// This file has what the machines that contain a kv.State need for agreetest.

// Next draws a command for a state. Unlike Command, it also sets limits that a few
// keys reach, and more of its commands write.
func Next(t *rapid.T, s *kv.State) kv.Command {
	tick, _ := s.Time()
	switch {
	case agreetest.OneIn(t, 16, "resize"):
		return kv.Command{Do: kv.Resize{Limits: Limits(t)}}
	case agreetest.OneIn(t, 4, "put"):
		put := kv.Put(keys.Draw(t, "key"), keys.Draw(t, "value"))
		if leases := s.Leases(); len(leases) > 0 && rapid.Bool().Draw(t, "leased") {
			put.Lease = rapid.SampledFrom(leases).Draw(t, "lease").Lease
		}
		return kv.Command{Do: &kv.Txn{Then: []kv.Op{put}}}
	}
	return Command(t, tick, s.Revision())
}

// Limits draws limits, of which some hold only a few versions.
func Limits(t *rapid.T) kv.Limits {
	return kv.Limits{
		Total:   agreetest.Pick[uint64](t, "total", 1<<30, 1<<30, 1500, 400),
		History: agreetest.Pick[uint64](t, "history", 1<<30, 600, 0),
	}
}

// Large returns a transaction with a large result. It reads one value many times,
// so that the state stays small.
func Large() *kv.Txn {
	const reads = 32
	value := strings.Repeat("v", agreetest.LargeResult/reads)
	txn := &kv.Txn{Then: []kv.Op{kv.Put("b-large", value)}}
	for range reads {
		txn.Then = append(txn.Then, kv.Get(kv.Span{Key: "b-large"}))
	}
	return txn
}

// View returns what the reads of a state show.
func View(s *kv.State) string {
	var b strings.Builder
	tick, _ := s.Time()
	fmt.Fprintln(&b, "tick", tick, "limits", s.Limits(), "usage", s.Usage())
	for _, l := range s.Leases() {
		fmt.Fprintln(&b, "lease", l, s.LeaseKeys(l.Lease))
	}
	all := kv.Prefix("")
	b.WriteString(s.Get(kv.Get(all)).Encode())
	b.WriteString(s.Changes(kv.Changes{Span: all, From: s.Compacted(), Previous: true}).Encode())
	return b.String()
}

// Goals returns the goals of a machine whose results are those of a kv.State.
func Goals[A any]() map[string]func(A, string) bool {
	goal := func(isReached func(kv.Answer) bool) func(A, string) bool {
		return func(_ A, result string) bool {
			a, err := kv.DecodeAnswer(result)
			return err == nil && isReached(a)
		}
	}
	return map[string]func(A, string) bool{
		"the store is full":        goal(func(a kv.Answer) bool { return a.Outcome == kv.Full }),
		"a revision is compacted":  goal(func(a kv.Answer) bool { return a.Outcome == kv.Compacted }),
		"a lease has another user": goal(func(a kv.Answer) bool { return a.Outcome == kv.NotOwner }),
		"a condition fails":        goal(func(a kv.Answer) bool { return a.Outcome == kv.Otherwise }),
	}
}
