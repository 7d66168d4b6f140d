package main

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheMonitoringPortAnswersDuringAStart(t *testing.T) {
	var routes monitorRoutes
	statusOf := func(path string) int {
		response := httptest.NewRecorder()
		routes.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, http.NoBody))
		return response.Code
	}
	require.Equal(t, http.StatusOK, statusOf("/live"))
	require.Equal(t, http.StatusServiceUnavailable, statusOf("/ready"))

	routes.started.Store(new(http.NotFoundHandler()))
	require.Equal(t, http.StatusNotFound, statusOf("/live"))
}
