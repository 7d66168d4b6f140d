package monitor

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/replicated"
)

// trapped is a Service whose Health calls a function.
type trapped struct {
	node
	trap func()
}

func (s trapped) Health(context.Context) host.Health {
	s.trap()
	return host.Health{Ready: true}
}

func respond(t *testing.T, h http.Handler, path string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, http.NoBody))
	return w
}

// TestCallbacks backs the comments of Service.Health and Collect. All callbacks run in the
// caller's goroutine, where net/http recovers a panic.
func TestCallbacks(t *testing.T) {
	get := func(path string) func(*testing.T, func()) {
		return func(t *testing.T, trap func()) { respond(t, Handler(Of(trapped{trap: trap})), path) }
	}
	for name, trigger := range map[string]func(t *testing.T, trap func()){
		"Health for ready":    get("/ready"),
		"Health for problems": get("/problems"),
		"Health for status":   get("/status"),
		"Health for metrics":  get("/metrics"),
		"the function of Collect": func(t *testing.T, trap func()) {
			Collect(t.Context(), node{}, func(Figure, string, float64) { trap() })
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				assert.PanicsWithValue(t, "boom", func() { trigger(t, func() { panic("boom") }) })

				released := make(chan struct{})
				returned := make(chan bool, 1)
				go func() {
					trigger(t, func() { <-released })
					returned <- true
				}()
				synctest.Wait()
				assert.Empty(t, returned)
				trigger(t, func() {}) // it does not wait for the other
				close(released)
				<-returned
			})
		})
	}
}

func TestCallbacksOfANodeAreShown(t *testing.T) {
	h := Handler(node{status: replicated.Status{Leader: 1, Panics: 3, Blocked: []string{"Query has not returned"}}})
	assert.Contains(t, respond(t, h, "/metrics").Body.String(), "tenet_application_panics_total 3\n")
	assert.Equal(t, "Query has not returned\n", respond(t, h, "/problems").Body.String())
}
