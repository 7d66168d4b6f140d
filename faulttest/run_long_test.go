//go:build extended

package faulttest

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
)

var workloads = map[string]func(*store) Workload{
	"register":    func(s *store) Workload { return Register(s.connect) },
	"cas":         func(s *store) Workload { return CompareAndSet(s.connect) },
	"counter":     func(s *store) Workload { return Counter(s.connect) },
	"set":         func(s *store) Workload { return Set(s.connect) },
	"queue":       func(s *store) Workload { return Queue(s.connect) },
	"lock":        func(s *store) Workload { return Lock(s.connect) },
	"bank":        func(s *store) Workload { return Bank(s.connect) },
	"list-append": func(s *store) Workload { return ListAppend("strict-serializable", s.connect) },
}

func TestWorkloads(t *testing.T) {
	for name, workload := range workloads {
		t.Run(name+" passes a correct store", func(t *testing.T) {
			r, err := simulate(t, workload(&store{}))
			require.NoError(t, err)
			require.GreaterOrEqual(t, r.OK, 600)
			require.Positive(t, min(r.Failed, r.Unknown))
			require.Empty(t, r.Dir)
		})
		t.Run(name+" catches lost writes", func(t *testing.T) {
			r, err := simulate(t, workload(&store{lossy: true}))
			require.ErrorContains(t, err, "check: tenet history check --model")
			requireSaved(t, r, "invalid")
		})
		t.Run(name+" fails without final reads", func(t *testing.T) {
			w := workload(&store{})
			w.read = func(context.Context, *client, int) error { return errors.New("down") }
			r, err := simulate(t, w)
			require.ErrorContains(t, err, "had no success for 5s")
			requireSaved(t, r, "valid")
		})
	}
}
