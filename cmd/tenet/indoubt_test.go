package main

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/twopc/coordinator"
)

// lostTransaction is of an application without a name, and of an unknown log.
const lostTransaction = "tenet-e3b0c442-00000000-0000000000000000-1"

// lostBranch is a resource with the second branch of lostTransaction.
type lostBranch struct {
	coordinator.Resource
	committed, down atomic.Bool
}

func (r *lostBranch) Commit(context.Context, string) error {
	r.committed.Store(true)
	return nil
}

func (r *lostBranch) Recover(context.Context) ([]string, error) {
	switch {
	case r.down.Load():
		return nil, errors.New("down")
	case r.committed.Load():
		return nil, nil
	}
	return []string{lostTransaction + "-0100"}, nil
}

func TestInDoubt(t *testing.T) {
	r := &lostBranch{}
	c, err := coordinator.Open(t.Context(), coordinator.Config{
		Dir: t.TempDir(), Resources: map[string]coordinator.Resource{"stock": r}, Logger: slog.New(slog.DiscardHandler),
	})
	require.NoError(t, err)
	defer func() { require.NoError(t, c.Close()) }()
	mux := http.NewServeMux()
	mux.Handle("/{$}", c.Handler())
	server := httptest.NewServer(mux)
	defer server.Close()
	expect := func(args string, code int, pattern string) {
		t.Helper()
		args = strings.NewReplacer("URL", server.URL, "ID", lostTransaction).Replace(args)
		got, out, errs := tenet(t, "", strings.Fields("indoubt "+args)...)
		require.Regexp(t, pattern, out+errs)
		require.Equal(t, code, got)
	}
	expect("list URL", exitHolds, lostTransaction+"  unvouched\n.+\n  prepared in stock")
	expect("list URL --json", exitHolds, `"state":"unvouched"`)
	expect("list URL/other", exitUsage, "status 404")
	expect("resolve URL ID maybe", exitUsage, "use commit or abort")
	expect("resolve URL ID commit", exitHolds, "resolved")
	expect("list URL", exitHolds, "no transaction")
	r.down.Store(true)
	expect("list URL", exitUsage, `^.*"stock".*down`)
}
