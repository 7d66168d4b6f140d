package balance

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/stretchr/testify/require"
)

// wrapped hides the type of a transport, as tracing middleware does.
type wrapped struct{ http.RoundTripper }

func TestForwardProxyGetsTheBackend(t *testing.T) {
	// The server is both backend and forward proxy, and forwards nothing.
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.RequestURI) }))
	defer s.Close()
	backend := s.Listener.Addr().String()
	proxy := http.ProxyURL(&url.URL{Scheme: "http", Host: backend})
	base := &http.Transport{Proxy: proxy}
	defer base.CloseIdleConnections()
	for _, transport := range []*Transport{{Base: base}, {Base: wrapped{base}, Proxy: proxy}} {
		transport.Pool = New(Backends(backend), RoundRobin)
		for opaque, want := range map[string]string{
			"":                          "200 http://" + backend + "/x?q",
			"/%2f":                      "200 http://" + backend + "/%2f?q",
			"//service.invalid/":        "could name another host",
			"http://service.invalid/y/": "could name another host",
		} {
			req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://service.invalid/x?q", http.NoBody)
			require.NoError(t, err)
			req.URL.Opaque = opaque
			require.Contains(t, read(transport.RoundTrip(req)), want)
		}
	}
}

func TestTunnelsKeepTheHostHeader(t *testing.T) {
	for _, c := range []struct{ backend, proxy, host string }{
		{"http://backend.invalid", "http", "backend.invalid"},
		{"http://backend.invalid", "https", "backend.invalid"},
		{"http://backend.invalid", "socks5", "service.invalid"},
		{"https://backend.invalid", "http", "service.invalid"},
	} {
		transport := &Transport{Proxy: http.ProxyURL(&url.URL{Scheme: c.proxy})}
		req := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://service.invalid/", http.NoBody)
		out, err := transport.route(t.Context(), req, &exchange{ctx: t.Context(), backend: &Backend{Address: c.backend}}) // nothing is sent
		require.NoError(t, err)
		require.Equal(t, c.host, out.Host, c)
	}
}
