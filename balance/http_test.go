package balance

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func serve(t *testing.T) *httptest.Server {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		switch status, _ := strconv.Atoi(r.URL.Path[1:]); {
		case r.URL.Path == "/cut":
			w.Header().Set("Content-Length", "1000")
		case status == http.StatusSwitchingProtocols:
			conn, _, _ := http.NewResponseController(w).Hijack()
			defer conn.Close()
			fmt.Fprint(conn, "HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n")
			_, _ = io.CopyN(conn, conn, 4)
			return
		case status > 0:
			w.WriteHeader(status)
		}
		fmt.Fprintf(w, "%s %s %s %s", r.Host, r.URL, r.Header.Get("X-Forwarded-Proto"), body)
	}))
	t.Cleanup(s.Close)
	return s
}

func read(resp *http.Response, err error) string {
	if err != nil {
		return err.Error()
	}
	defer resp.Body.Close() //nolint:errcheck // it was only read
	body, err := io.ReadAll(resp.Body)
	return fmt.Sprint(resp.StatusCode, " ", string(body), " ", err)
}

func TestTransportTellsWhoIsAtFault(t *testing.T) {
	s := serve(t)
	for _, c := range []struct {
		address, path string
		body          io.Reader
		answer        string
		failures      int
	}{
		{s.Listener.Addr().String(), "/a%2Fb?c", strings.NewReader("hello"), "200 service.invalid /a%2Fb?c  hello", 0},
		{s.URL + "/", "/204", nil, "204", 0},
		{s.URL, "/404", nil, "404", 0},
		{s.URL, "/501", nil, "501", 0},
		{s.URL, "/503", nil, "503 service", 1},
		{s.URL, "/500", iotest.OneByteReader(strings.NewReader("a stream")), "a stream", 1},
		{s.URL, "/cut", nil, "unexpected EOF", 1},
		{s.URL, "/", iotest.ErrReader(errRefused), "refused", 0},
		{s.URL + "/api", "/", nil, "expected host:port", 1},
	} {
		p := New(Backends(c.address), PeakEWMA)
		client := http.Client{Transport: &Transport{Pool: p, Base: s.Client().Transport}}
		require.Contains(t, read(client.Post("http://service.invalid"+c.path, "", c.body)), c.answer)
		require.Zero(t, p.Status()[0].Open, c.answer)
		require.Equal(t, c.failures, p.Status()[0].Failures, c.answer)
	}
}

type tripper func(*http.Request) (*http.Response, error)

func (f tripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

var mock = tripper(func(r *http.Request) (*http.Response, error) {
	if r.URL.Path == "/hang" {
		<-r.Context().Done()
		return nil, context.Cause(r.Context())
	}
	return &http.Response{StatusCode: 200, Body: io.NopCloser(strings.NewReader(r.URL.Host))}, nil
})

// Nobody closes the body here. Only a deadline that passes at the backend counts
// against it.
func TestScenarioB04_CanceledHTTPRequestsDoNotStayOpen(t *testing.T) {
	for _, path := range []string{"/hang", "/body"} {
		for timeout, failures := range map[time.Duration]int{0: 0, time.Second: 1, time.Hour: 0} {
			synctest.Test(t, func(t *testing.T) {
				p := New(four[:1], LeastRequests)
				ctx, cancel := context.WithCancelCause(t.Context())
				ctx, stop := context.WithTimeout(ctx, timeout)
				defer stop()
				go func() {
					_, _ = (&Transport{Pool: p, Base: mock}).RoundTrip(httptest.NewRequestWithContext(ctx, "GET", path, nil))
				}()
				synctest.Wait()
				require.EqualValues(t, min(timeout, 1), p.Status()[0].Open)
				time.Sleep(time.Minute)
				cancel(errRefused)
				synctest.Wait()
				require.Zero(t, p.Status()[0].Open)
				require.Equal(t, failures, p.Status()[0].Failures)
			})
		}
	}
}

func TestTransportSettings(t *testing.T) {
	p := New(nil, Rendezvous)
	transport := &Transport{Pool: p, Base: mock, Key: func(r *http.Request) string { return r.URL.Path }, Failed: func(*http.Response) bool { return true }}
	req := httptest.NewRequest("GET", "/key", nil)
	_, err := transport.RoundTrip(req)
	require.ErrorIs(t, err, ErrNoBackends)
	p.Update(four)
	home, _ := p.PickKey("/key")
	for range 5 {
		require.Equal(t, "200 "+home.Address+" <nil>", read(transport.RoundTrip(req)))
	}
	require.Equal(t, []string{home.Address}, ejected(p))
	require.Equal(t, "/key", req.URL.String(), "the request is not changed")
}

// net/http knows bodies that are in memory by their type, and sends them with the header.
func TestABodyInMemoryIsPassedOnAsItIs(t *testing.T) {
	req, err := http.NewRequest("POST", "http://service.invalid", strings.NewReader("hello"))
	require.NoError(t, err)
	_, err = (&Transport{Pool: New(four, RoundRobin), Base: tripper(func(out *http.Request) (*http.Response, error) {
		require.Equal(t, req.Body, out.Body)
		return nil, errRefused
	})}).RoundTrip(req)
	require.ErrorIs(t, err, errRefused)
}

func TestProxy(t *testing.T) {
	p := New(Backends(serve(t).Listener.Addr().String()), PeakEWMA)
	front := httptest.NewServer(Proxy(p))
	defer front.Close()
	require.Equal(t, fmt.Sprintf("200 %s /a?b http hello <nil>", front.Listener.Addr()), read(front.Client().Post(front.URL+"/a?b", "", strings.NewReader("hello"))))

	req, err := http.NewRequest("GET", front.URL+"/101", nil)
	require.NoError(t, err)
	req.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {"echo"}}
	resp, err := front.Client().Do(req)
	require.NoError(t, err)
	fmt.Fprint(resp.Body.(io.Writer), "ping")
	require.Equal(t, "101 ping <nil>", read(resp, nil))
	require.Zero(t, p.Status()[0].Open, "the proxy has read the end before its client")
}

func TestHTTPProbe(t *testing.T) {
	b := Backend{Address: serve(t).URL}
	require.NoError(t, HTTPProbe(nil, "204")(t.Context(), b))
	require.ErrorContains(t, HTTPProbe(nil, "/503")(t.Context(), b), "503 Service Unavailable")
	require.ErrorContains(t, HTTPProbe(nil, "/%")(t.Context(), b), "invalid URL escape")
	require.ErrorContains(t, HTTPProbe(nil, "/")(t.Context(), Backend{}), "expected host:port")
	refusing := &http.Client{Transport: tripper(func(*http.Request) (*http.Response, error) { return nil, errRefused })}
	require.ErrorIs(t, HTTPProbe(refusing, "/")(t.Context(), b), errRefused)
}

func TestHTTPProbeReadsTheAnswer(t *testing.T) {
	body := strings.NewReader("or the connection is not used again")
	client := &http.Client{Transport: tripper(func(*http.Request) (*http.Response, error) {
		return &http.Response{StatusCode: 200, Body: io.NopCloser(body)}, nil
	})}
	require.NoError(t, HTTPProbe(client, "/")(t.Context(), four[0]))
	require.Zero(t, body.Len())
}

// net/http accepts such a request as a server, and refuses to send it on.
func TestAClientOfTheProxyCannotEjectWithABadTrailer(t *testing.T) {
	p := New(Backends(serve(t).URL), RoundRobin)
	front := httptest.NewServer(Proxy(p))
	defer front.Close()
	conn, err := net.Dial("tcp", front.Listener.Addr().String())
	require.NoError(t, err)
	defer conn.Close()
	fmt.Fprint(conn, "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\nTrailer: a b\r\n\r\n0\r\n\r\n")
	require.Regexp(t, "^(400|502)", read(http.ReadResponse(bufio.NewReader(conn), nil)))
	require.Zero(t, p.Status()[0].Failures)
}

func TestARequestThatCannotBeSentIsNoFailure(t *testing.T) {
	s := serve(t)
	refusing := &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) { return nil, errRefused }}
	for message, spoil := range map[string]func(*http.Request){
		"header field value": func(r *http.Request) { r.Header.Set("Name", "a\n") },
		"header field name":  func(r *http.Request) { r.Header.Set("", "a") },
		"trailer field name": func(r *http.Request) { r.Trailer = http.Header{"ä": nil} },
		"invalid header":     func(r *http.Request) { r.Header.Set("Name", "a\x7f") },
		"invalid method":     func(r *http.Request) { r.Method = "GET /" },
		// net/http finds this one when it has connected, and reports what it sees first.
		"control character|closed network connection": func(r *http.Request) { r.URL.RawQuery = "a\tb" },
	} {
		p := New(Backends(s.URL), RoundRobin)
		req, err := http.NewRequest("GET", s.URL, nil)
		require.NoError(t, err)
		req.Header.Set("X-Odd_1", "ä\t(b)")
		require.Equal(t, "refused", read((&Transport{Pool: p, Base: refusing}).RoundTrip(req)))
		spoil(req)
		require.Regexp(t, message, read((&Transport{Pool: p, Base: s.Client().Transport}).RoundTrip(req)))
		require.Equal(t, 1, p.Status()[0].Failures, "%s: only the sound request counts", message)
		require.Zero(t, p.Status()[0].Open)
	}
}

func TestHTTPProbeDoesNotJudgeByAnotherServer(t *testing.T) {
	s := httptest.NewServer(http.RedirectHandler(serve(t).URL, http.StatusFound))
	defer s.Close()
	require.ErrorContains(t, HTTPProbe(s.Client(), "/")(t.Context(), Backend{Address: s.URL}), "302 Found")
	require.Nil(t, s.Client().CheckRedirect, "the client is not changed")
}

// unclosable is a transport whose response bodies fail to close.
type unclosable struct{ io.Reader }

func (u unclosable) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Body: u}, nil
}

func (unclosable) Close() error { return errRefused }

func TestClosingAResponseReturnsTheErrorOfItsBody(t *testing.T) {
	client := http.Client{Transport: &Transport{Pool: New(Backends("a.invalid:80"), RoundRobin), Base: unclosable{strings.NewReader("")}}}
	resp, err := client.Get("http://service.invalid")
	require.NoError(t, err)
	require.ErrorIs(t, resp.Body.Close(), errRefused)
}
