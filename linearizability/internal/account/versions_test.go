//go:build extended

package account_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
)

func TestConditionalPuts(t *testing.T) {
	for calls, want := range map[string]engine.Outcome{
		`[put-if-absent "a" true] [put-if-absent "b" false] [get nil "a"]`:                           engine.Valid,
		`[put-if-absent "a" true] [delete nil nil] [put-if-absent "b" true]`:                         engine.Valid,
		`[put-if-absent "a" true] [put-if-absent "b" true]`:                                          engine.Invalid,
		`[get nil nil] [put-if-absent "a" false]`:                                                    engine.Invalid,
		`[put-if-version [0 "a"] nil] [put "b" nil] [put-if-version [2 "c"] nil]`:                    engine.Valid,
		`[put-if-version [0 "a"] nil] [put-if-version [1 "b"] :timeout] [get-versioned nil ["b" 2]]`: engine.Valid,
		`[put-if-version [0 "a"] nil] [put-if-version [5 "b"] nil]`:                                  engine.Invalid,
		`[put-if-version [0 "a"] nil] [put-if-version [1 "b"] false]`:                                engine.Invalid,
		`[put-if-version [0 "a"] nil] [get-versioned nil ["a" 2]]`:                                   engine.Invalid,
		`[put-if-revision [0 "a"] nil] [put-if-revision [5 "b"] nil]`:                                engine.Valid,
		`[put-if-revision [5 "a"] nil] [put-if-revision [4 "b"] nil]`:                                engine.Invalid,
		`[put-if-revision [5 "a"] {:version 9}] [put-if-revision [8 "b"] nil]`:                       engine.Invalid,
		`[put-if-revision [5 "a"] {:version 5}]`:                                                     engine.Invalid,
		`[get-versioned nil ["a" 3]] [delete nil nil] [put-if-revision [3 "b"] nil]`:                 engine.Invalid,
		`[put-if-revision ["e1" "a"] nil] [put-if-revision ["e1" "b"] nil]`:                          engine.Invalid,
		`[put "a" nil] [delete-existing nil true] [delete-existing nil false]`:                       engine.Valid,
		`[put "a" nil] [delete-existing nil true] [delete-existing nil true]`:                        engine.Invalid,
	} {
		for _, a := range decideFile(t, "kv", format.JepsenEDN, written(format.JepsenEDN)(parseSample(t, calls)), "") {
			assert.Equal(t, want, a.outcome, "%s: %s", calls, a.why)
		}
	}
}

// versionedStore is one key of a correct store.
type versionedStore struct {
	put     string
	next    func(s *versionedStore) history.Value // the version after a write
	value   history.Value
	version history.Value
	clock   int64
}

// step runs a random call. Its condition is a version that the key has had.
func (s *versionedStore) step(r *rand.Rand, seen *[]history.Value) (op history.Operation) {
	s.clock += 1 + r.Int64N(3)
	value := text(fmt.Sprint("v", r.IntN(3)))
	write := func() {
		s.value = value
		s.version = s.next(s)
		*seen = append(*seen, s.version)
	}
	switch r.IntN(6) {
	case 0:
		op.F, op.Output = "get-versioned", history.List(s.value, s.version)
	case 1:
		op.F, op.Input = "put", value
		write()
	case 2:
		op.F, op.Output = "delete-existing", history.Bool(!s.value.IsNil())
		s.value, s.version = history.Nil, (*seen)[0]
	default:
		expected := (*seen)[max(0, len(*seen)-1-r.IntN(3))]
		op.F, op.Input, op.Output = s.put, history.List(expected, value), history.Bool(expected == s.version)
		if expected != s.version {
			break
		}
		if write(); r.IntN(2) == 0 {
			op.Output = history.Map(history.Entry{Key: history.Keyword("version"), Value: s.version})
		}
	}
	return op
}

// TestCorrectStoresAreValid runs each kind of version with overlapping calls.
func TestCorrectStoresAreValid(t *testing.T) {
	for name, store := range map[string]versionedStore{
		"counted": {put: "put-if-version", version: history.Int(0), next: func(s *versionedStore) history.Value {
			n, _ := s.version.Int()
			return history.Int(n + 1)
		}},
		"revision": {put: "put-if-revision", version: history.Int(0), next: func(s *versionedStore) history.Value { return history.Int(s.clock) }},
		"hash":     {put: "put-if-revision", version: text(""), next: func(s *versionedStore) history.Value { return s.value }},
	} {
		for seed := range uint64(200) {
			r, s := rand.New(rand.NewPCG(seed, 1)), store
			h, seen := &history.History{}, []history.Value{s.version}
			for i := range int64(12) {
				op := s.step(r, &seen)
				op.Process, op.Status, op.Call, op.Return = i, history.OK, 10*i-r.Int64N(15), 10*i+r.Int64N(15)
				if i > 3 && r.IntN(10) == 0 {
					op.Status, op.Output, op.Return = history.Info, history.Nil, history.Never
				}
				h.Operations = append(h.Operations, op)
			}
			slices.SortFunc(h.Operations, func(a, b history.Operation) int { return int(a.Call - b.Call) })
			a := decide(t, "kv", h)
			require.Equal(t, engine.Valid, a.outcome, "%s, seed %d: %s\n%v", name, seed, a.why, h.Operations)
		}
	}
}
