package cluster

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/kv"
)

// see notes that a session has seen the first write of a node.
func see(s *kv.Session, node uint64) {
	var v clock.Vector
	v.Next(node)
	s.See(v)
}

func serving(t *testing.T, h http.Handler) string {
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	return server.URL
}

func get(t *testing.T, s *kv.Session, url string, tokens ...string) (status int, body string, err error) {
	r, err := http.NewRequestWithContext(kv.WithSession(t.Context(), s), http.MethodGet, url, nil)
	require.NoError(t, err)
	r.Header[SessionHeader], r.Close = tokens, true
	answer, err := (&http.Client{Transport: Transport{}}).Do(r)
	if err != nil {
		return 0, "", err
	}
	defer func() { require.NoError(t, answer.Body.Close()) }()
	b, err := io.ReadAll(answer.Body)
	return answer.StatusCode, string(b), err
}

func TestASessionTravelsHoweverTheResponseBegins(t *testing.T) {
	for name, begin := range map[string]func(http.ResponseWriter){
		"nothing": func(http.ResponseWriter) {},
		"status":  func(w http.ResponseWriter) { w.WriteHeader(http.StatusNotFound) },
		"body":    func(w http.ResponseWriter) { fmt.Fprint(w, string(make([]byte, 1<<16))) },
		"flush":   func(w http.ResponseWriter) { _ = http.NewResponseController(w).Flush() },
	} {
		arrived := make(chan string, 1)
		url := serving(t, Sessions(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			arrived <- kv.SessionOf(r.Context()).Seen().String()
			w.WriteHeader(http.StatusEarlyHints)
			see(kv.SessionOf(r.Context()), 2)
			begin(w)
		})))
		session := &kv.Session{}
		see(session, 1)
		_, _, err := get(t, session, url)
		require.NoError(t, err)
		require.Equal(t, "{1:1}", <-arrived, name)
		require.Equal(t, "{1:1 2:1}", session.Seen().String(), name)
	}
}

// A handler may have a token of its own to tell: that of a server behind it, or of
// Sessions further in.
func TestATokenOfTheHandlerIsKept(t *testing.T) {
	inner := Sessions(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { see(kv.SessionOf(r.Context()), 2) }))
	session := &kv.Session{}
	_, _, err := get(t, session, serving(t, Sessions(inner)))
	require.NoError(t, err)
	require.Equal(t, "{2:1}", session.Seen().String())
}

func TestTokensAreJoinedOrRefused(t *testing.T) {
	url := serving(t, Sessions(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, kv.SessionOf(r.Context()).Seen()) })))
	var tokens []string
	for node := range uint64(3) {
		s := &kv.Session{}
		see(s, node+1)
		tokens = append(tokens, s.Token())
	}
	_, body, err := get(t, nil, url, tokens[0]+", "+tokens[1], tokens[2])
	require.NoError(t, err)
	require.Equal(t, "{1:1 2:1 3:1}", body)

	status, body, err := get(t, nil, url, "?")
	require.NoError(t, err)
	require.Equal(t, http.StatusBadRequest, status)
	require.Contains(t, body, `header Tenet-Session: kv: "?" is not a valid session token`)

	_, _, err = get(t, &kv.Session{}, serving(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set(SessionHeader, "?") })))
	require.ErrorIs(t, err, kv.ErrToken)
}

func TestARestartOfASessionReachesTheClient(t *testing.T) {
	// Two calls are refused, and the new session sees a write between them.
	refusing := Sessions(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		restartRefused(r.Context(), kv.ErrToken)
		see(kv.SessionOf(r.Context()), 2)
		restartRefused(r.Context(), kv.ErrToken)
	}))
	backend, err := url.Parse(serving(t, refusing))
	require.NoError(t, err)
	proxy := func(transport http.RoundTripper) http.Handler {
		p := httputil.NewSingleHostReverseProxy(backend)
		p.Transport = transport
		return Sessions(p)
	}
	unpooled := &http.Transport{DisableKeepAlives: true}
	for name, handler := range map[string]http.Handler{
		"directly":                 refusing,
		"through a proxy":          proxy(unpooled),
		"through a Transport, too": proxy(Transport{Base: unpooled}),
	} {
		session := &kv.Session{}
		see(session, 1)
		_, _, err := get(t, session, serving(t, handler))
		require.NoError(t, err)
		require.Equal(t, "{2:1}", session.Seen().String(), name)
	}
}
