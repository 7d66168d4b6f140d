package server

import (
	"context"
	"errors"
	"io"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
)

func TestProbesAnswerWhileAStartWaits(t *testing.T) {
	errGaveUp := errors.New("the start has given up")
	for name, failure := range map[string]error{"it succeeds": nil, "it fails": errGaveUp} {
		t.Run(name, func(t *testing.T) {
			web := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
			var address string
			get := func(path string) (int, string) {
				request := must(http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+address+path, http.NoBody))
				response, err := web.Do(request)
				if err != nil {
					return 0, err.Error()
				}
				defer func() { _ = response.Body.Close() }()
				return response.StatusCode, string(must(io.ReadAll(response.Body)))
			}
			versions := make(chan int, 1)
			config := Config{
				Listen: "127.0.0.1:0",
				Node:   replicated.Config{ID: 1, Peers: replicated.Peers{1: "127.0.0.1:0"}, Dir: t.TempDir()},
			}

			s, err := startWith(t.Context(), config, func(s *Server, ctx context.Context) error {
				address = s.Addr().String()
				go func() {
					code, _ := get("/version")
					versions <- code
				}()
				for path, want := range map[string]int{"/livez": 200, "/readyz": 503, "/readyz/non_learner": 503, "/health": 503} {
					code, body := get(path)
					require.Equal(t, want, code, path)
					require.Regexp(t, "^ok|still starting", body, path)
				}
				require.Empty(t, versions, "other requests wait")
				if failure != nil {
					return failure
				}
				return s.startNode(ctx)
			})
			require.ErrorIs(t, err, failure)
			if failure != nil {
				require.Zero(t, <-versions, "the connection is closed")
				return
			}
			require.Equal(t, 200, <-versions)
			require.NoError(t, s.Close(t.Context()))
		})
	}
}
