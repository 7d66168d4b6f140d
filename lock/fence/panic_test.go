package fence_test

import (
	"database/sql"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/fence"
)

func TestAPanicRollsTheTransactionBack(t *testing.T) {
	db := sql.OpenDB(&database{rows: map[string]int64{}})
	defer func() { require.NoError(t, db.Close()) }()
	var tokens fence.Tokens
	require.PanicsWithValue(t, "a bug", func() {
		_ = tokens.Do(t.Context(), db, "a", 9, func(*sql.Tx) error { panic("a bug") })
	})
	require.Zero(t, db.Stats().InUse)
	require.NoError(t, tokens.Do(t.Context(), db, "a", 8, func(*sql.Tx) error { return nil }), "9 was not committed")
}

func TestAPanicInAHandlerLeavesTheGuard(t *testing.T) {
	var guard lock.Guard
	handler := fence.Handler(&guard, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic("a bug") }))
	request := httptest.NewRequest(http.MethodGet, "/", http.NoBody)
	request.Header.Set(fence.Header, lock.Token(1).String())
	require.PanicsWithValue(t, "a bug", func() { handler.ServeHTTP(httptest.NewRecorder(), request) })
	require.NoError(t, guard.Do(2, func() error { return nil }))
}
