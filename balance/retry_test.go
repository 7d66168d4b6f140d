package balance

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var firstIsFirst = Config{Policy: LeastRequests}

// once is a body without a GetBody. It cannot be read after Close.
type once struct {
	io.Reader
	closes atomic.Int32
}

func streamOf(text string) *once { return &once{Reader: strings.NewReader(text)} }

func (o *once) Read(p []byte) (int, error) {
	if o.closes.Load() > 0 {
		return 0, http.ErrBodyReadAfterClose
	}
	return o.Reader.Read(p)
}

func (o *once) Close() error {
	o.closes.Add(1)
	return nil
}

func TestARefusedRequestGoesToAnotherBackend(t *testing.T) {
	large := strings.Repeat("x", maxKept+1)
	for policy := range Maglev + 1 {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.start("c", responds(200))
			transport := f.transport(Config{Policy: policy, EjectAfter: -1}, "a", "b", "c")
			succeeded := 0
			for range 10 {
				stream := streamOf(large)
				for _, body := range []io.Reader{stream, strings.NewReader(large)} {
					succeeded += statusOf(t, transport, "POST", body) / 200
				}
				synctest.Wait()
				require.EqualValues(t, 1, stream.closes.Load(), policy)
			}
			require.Equal(t, policy != Rendezvous && policy != Maglev, succeeded == 20, policy)
			require.Len(t, f.bodies(), succeeded, policy)
			for _, body := range f.bodies() {
				require.Len(t, body, len(large), policy)
			}
			for _, s := range transport.Pool.Status() {
				require.Zero(t, s.Open, policy)
			}
		})
	}
}

// A rolling restart that the pool is not told of. Each backend stops while the
// one before it is still ejected.
func TestBackendsThatStopInOrderCostNoCall(t *testing.T) {
	for policy := range BoundedHash + 1 {
		for _, isHTTP2 := range []bool{false, true} {
			withFleet(t, func(t *testing.T, f *fleet) {
				if isHTTP2 {
					f.useHTTP2()
				}
				work := func(http.ResponseWriter, *http.Request) { time.Sleep(30 * time.Millisecond) }
				servers := map[string]*http.Server{"a": f.start("a", work), "b": f.start("b", work)}
				transport := f.transport(Config{Policy: policy}, "a", "b")
				var all sync.WaitGroup
				all.Go(func() {
					for _, name := range []string{"a", "b"} {
						// Not at the instant of a request: see the limits in the manual.
						time.Sleep(101 * time.Millisecond)
						if err := servers[name].Shutdown(t.Context()); err != nil {
							t.Errorf("stop %s: %v", name, err)
						}
						time.Sleep(time.Second)
						f.start(name, work)
					}
				})
				const calls = 200 // more than the reserve of retries
				for range calls {
					all.Go(func() { assert.Equal(t, 200, statusOf(t, transport, "POST", streamOf("order")), policy) })
					time.Sleep(20 * time.Millisecond)
				}
				all.Wait()
				require.Len(t, f.bodies(), calls)
			})
		}
	}
}

func TestARequestThatMayHaveBeenExecutedIsNotRepeated(t *testing.T) {
	for name, handle := range map[string]http.HandlerFunc{
		"a lost connection": func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"a timeout":         func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() },
		"503":               responds(503),
		"429":               responds(429),
	} {
		for _, method := range []string{"GET", "POST"} {
			withFleet(t, func(t *testing.T, f *fleet) {
				f.base.ResponseHeaderTimeout = time.Second
				f.start("a", handle)
				f.start("b", responds(200))
				require.NotEqual(t, 200, statusOf(t, f.transport(firstIsFirst, "a", "b"), method, strings.NewReader("pay")), name)
				require.Equal(t, []string{"pay"}, f.bodies(), name)
			})
		}
	}
}

// The request crashes each backend, on a connection that was used before.
// net/http then tries to send a GET again, but not a POST.
func TestARequestThatCrashesItsBackendSparesTheRest(t *testing.T) {
	for method, crashes := range map[string]int{"POST": 1, "GET": maxDeliveries} {
		withFleet(t, func(t *testing.T, f *fleet) {
			names := []string{"a", "b", "c", "d"}
			var isDeadly atomic.Bool
			for _, name := range names {
				f.start(name, func(_ http.ResponseWriter, r *http.Request) {
					if isDeadly.Load() {
						assert.NoError(t, r.Context().Value(http.ServerContextKey).(*http.Server).Close())
					}
				})
			}
			transport := f.transport(Config{}, names...)
			for range names {
				require.Equal(t, 200, statusOf(t, transport, method, nil))
			}
			synctest.Wait()
			isDeadly.Store(true)
			require.Zero(t, statusOf(t, transport, method, nil))
			require.Len(t, f.bodies(), len(names)+crashes, method)
		})
	}
}

// The backend closes a keep-alive connection when net/http has just chosen it.
func TestAConnectionThatClosesBeforeThePostIsWrittenCostsNoCall(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		a := f.start("a", responds(200))
		f.start("b", responds(201))
		transport := f.transport(firstIsFirst, "a", "b")
		require.Equal(t, 200, statusOf(t, transport, "POST", nil))
		synctest.Wait()
		ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{GotConn: func(info httptrace.GotConnInfo) {
			if info.Reused {
				err := a.Shutdown(t.Context())
				synctest.Wait()
				assert.NoError(t, err)
			}
		}})
		req, err := http.NewRequestWithContext(ctx, "POST", "http://service.invalid/", streamOf("pay"))
		require.NoError(t, err)
		require.Equal(t, "201 x <nil>", read(transport.RoundTrip(req)))
		require.Equal(t, []string{"", "pay"}, f.bodies())
	})
}

// Two backends read the whole request, and then send one frame. Only some frames
// promise that the request was not processed (RFC 9113, §8.7).
func TestAStreamGoesToAnotherBackendOnlyIfAnHTTP2ServerRefusesIt(t *testing.T) {
	const (
		emptySettings = "\x00\x00\x00\x04\x00\x00\x00\x00\x00"
		// No stream was processed, and there is no error.
		goAway = "\x00\x00\x08\x07\x00\x00\x00\x00\x00" + "\x00\x00\x00\x00" + "\x00\x00\x00\x00"
		// A reset of the first stream, without the last byte of its error code.
		reset = "\x00\x00\x04\x03\x00\x00\x00\x00\x01" + "\x00\x00\x00"
	)
	for name, c := range map[string]struct {
		frame     string
		isRefusal bool
	}{
		"GOAWAY":         {goAway, true},
		"REFUSED_STREAM": {reset + "\x07", true},
		"PROTOCOL_ERROR": {reset + "\x01", false},
		"INTERNAL_ERROR": {reset + "\x02", false},
	} {
		t.Run(name, func(t *testing.T) {
			withFleet(t, func(t *testing.T, f *fleet) {
				f.useHTTP2()
				var readers atomic.Int32
				f.base.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
					if address == "working:80" {
						return f.dial(ctx, network, address)
					}
					readers.Add(1)
					near, far := net.Pipe()
					t.Cleanup(func() { assert.NoError(t, far.Close()) })
					go func() { _, _ = io.Copy(io.Discard, far) }()
					time.AfterFunc(time.Second, func() { fmt.Fprint(far, emptySettings+c.frame) })
					return near, nil
				}
				f.start("working", responds(200))
				transport := f.transport(firstIsFirst, "a")
				// The heavier backends are tried first.
				transport.Pool.Update([]Backend{{Address: "a", Weight: 3}, {Address: "b", Weight: 2}, {Address: "working"}})

				status := statusOf(t, transport, "POST", streamOf("pay"))
				if !c.isRefusal {
					require.Zero(t, status)
					require.EqualValues(t, 1, readers.Load())
					return
				}
				require.Equal(t, 200, status)
				require.EqualValues(t, 2, readers.Load())
				require.Equal(t, []string{"pay"}, f.bodies())
			})
		})
	}
}

// Over UDP, as with HTTP/3, a read fails with ECONNREFUSED if the backend has died.
func TestARefusalOnAnEstablishedConnectionRepeatsNothing(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		transport := f.transport(firstIsFirst, "a", "b")
		transport.Proxy = http.ProxyURL(nil)
		sent := 0
		transport.Base = tripper(func(req *http.Request) (*http.Response, error) {
			trace := httptrace.ContextClientTrace(req.Context())
			trace.GetConn(req.URL.Host)
			trace.GotConn(httptrace.GotConnInfo{})
			sent++
			return nil, &net.OpError{Op: "read", Net: "udp", Err: syscall.ECONNREFUSED}
		})
		require.Zero(t, statusOf(t, transport, "POST", nil))
		require.Equal(t, 1, sent)
	})
}

// A drain waits for the status, so a response that is still arriving must show in it.
func TestADeclinedRequestIsOpenUntilItsBodyEnds(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("a", func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusConflict)
			assert.NoError(t, http.NewResponseController(w).Flush())
			time.Sleep(time.Second)
			fmt.Fprint(w, "details")
		})
		transport := f.transport(Config{}, "a")
		req, err := http.NewRequestWithContext(t.Context(), "GET", "http://service.invalid/", http.NoBody)
		require.NoError(t, err)
		resp, err := transport.RoundTrip(req)
		transport.Pool.Update(nil)
		require.Len(t, transport.Pool.Status(), 1)
		require.Equal(t, "409 details <nil>", read(resp, err))
		require.Empty(t, transport.Pool.Status())
	})
}

// A caller often ignores the body of an error, and lets its context end.
func TestADeclinedRequestStaysSoIfItsBodyIsAbandoned(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("a", responds(404))
		transport := f.transport(Config{}, "a")
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		req, err := http.NewRequestWithContext(ctx, "GET", "http://service.invalid/", http.NoBody)
		require.NoError(t, err)
		resp, err := transport.RoundTrip(req)
		require.NoError(t, err)
		time.Sleep(2 * time.Second)
		require.Zero(t, transport.Pool.Status()[0].Open)
		require.Zero(t, transport.Pool.Status()[0].Failures)
		require.NoError(t, resp.Body.Close())
	})
}

// The manual's order for HTTP/1.1, where a request can cross the closing of its
// connection: when the backend has left the status, no request can do so.
func TestABackendThatHasLeftThePoolGetsNoRequest(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		work := func(http.ResponseWriter, *http.Request) { time.Sleep(25 * time.Millisecond) }
		a := f.start("a", work)
		f.start("b", work)
		transport := f.transport(Config{Policy: Maglev}, "a", "b")
		var calls sync.WaitGroup
		for i := range 40 {
			calls.Go(func() { assert.Equal(t, 200, statusOf(t, transport, "POST", streamOf("order"))) })
			if i == 20 {
				transport.Pool.Update(Backends("b"))
			}
			if len(transport.Pool.Status()) == 1 {
				require.NoError(t, a.Close())
			}
			time.Sleep(10 * time.Millisecond)
		}
		calls.Wait()
		require.Len(t, transport.Pool.Status(), 1)
	})
}

func TestARefusalAfterARedirectRepeatsNothing(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("a", http.RedirectHandler("http://gone/", http.StatusSeeOther).ServeHTTP)
		f.start("b", responds(200))
		transport := f.transport(firstIsFirst, "a", "b")
		transport.Base = tripper((&http.Client{Transport: f.base}).Do)
		transport.Proxy = http.ProxyURL(nil)
		require.Zero(t, statusOf(t, transport, "POST", strings.NewReader("pay")))
		require.Equal(t, []string{"pay"}, f.bodies())
	})
}

func TestOtherWaysOfNotConnecting(t *testing.T) {
	for _, first := range []string{"own-dialer", "https://no-tls", "a/bad/address"} {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.base.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
				switch address {
				case "own-dialer:80":
					return nil, errors.New("no route")
				case "no-tls:443":
					near, far := net.Pipe()
					return near, far.Close()
				}
				return f.dial(ctx, network, address)
			}
			f.start("b", responds(200))
			transport := f.transport(firstIsFirst, first, "b")
			require.Equal(t, 200, statusOf(t, transport, "POST", streamOf("pay")), first)
			require.Equal(t, []string{"pay"}, f.bodies())
		})
	}
}

func TestRetryIdempotent(t *testing.T) {
	for _, c := range []struct {
		method string
		body   io.Reader
		first  http.HandlerFunc
		status int
		sent   int
	}{
		{"GET", nil, responds(429), 200, 2},
		{"GET", nil, responds(404), 404, 1},
		{"GET", nil, responds(500), 500, 1},
		{"DELETE", nil, func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, 200, 2},
		{"POST", nil, responds(503), 503, 1},
		{"PUT", strings.NewReader(strings.Repeat("x", maxKept+1)), responds(503), 200, 2},
		{"PUT", streamOf(strings.Repeat("x", maxKept)), responds(503), 200, 2},
		{"PUT", streamOf(strings.Repeat("x", maxKept+1)), responds(503), 503, 1},
	} {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.start("a", c.first)
			f.start("b", responds(200))
			transport := f.transport(firstIsFirst, "a", "b")
			transport.Retry = RetryIdempotent
			require.Equal(t, c.status, statusOf(t, transport, c.method, c.body), c.method)
			require.Len(t, f.bodies(), c.sent, c.method)
			require.Len(t, f.bodies()[c.sent-1], len(f.bodies()[0]), "the body is whole")
			require.Zero(t, transport.Pool.Status()[1].Open)
		})
	}
	keyed := &http.Request{Method: "POST", Header: http.Header{"Idempotency-Key": {"7"}}}
	require.True(t, RetryIdempotent(keyed, nil, errRefused))
}

func TestHowOftenRetryRepeatsARequest(t *testing.T) {
	for _, c := range []struct {
		config       Config
		status, sent int
	}{
		{Config{}, 503, 2},
		{Config{}, 200, 1},
		{Config{RetryPercent: -1}, 503, 1},
		{Config{Policy: Rendezvous}, 503, 1},
		{Config{Policy: Maglev}, 503, 1},
	} {
		withFleet(t, func(t *testing.T, f *fleet) {
			for _, name := range []string{"a", "b", "c"} {
				f.start(name, responds(c.status))
			}
			transport := f.transport(c.config, "a", "b", "c")
			transport.Retry = func(*http.Request, *http.Response, error) bool { return true }
			require.Equal(t, c.status, statusOf(t, transport, "POST", streamOf("pay")))
			require.Len(t, f.bodies(), c.sent, "%+v", c)
		})
	}
}

// The first backend responds while the upload waits for its second part.
func TestARepeatGetsTheRestOfAStream(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.startRaw("a", func(w http.ResponseWriter, _ *http.Request) {
			time.Sleep(time.Second)
			assert.NoError(t, http.NewResponseController(w).EnableFullDuplex())
			w.WriteHeader(http.StatusServiceUnavailable)
			assert.NoError(t, http.NewResponseController(w).Flush())
		})
		f.start("b", responds(200))
		transport := f.transport(firstIsFirst, "a", "b")
		transport.Retry = RetryIdempotent
		body, writer := io.Pipe()
		go func() {
			fmt.Fprint(writer, "first ")
			time.Sleep(time.Minute)
			fmt.Fprint(writer, "second")
			assert.NoError(t, writer.Close())
		}()
		require.Equal(t, 200, statusOf(t, transport, "PUT", body))
		require.Equal(t, []string{"first second"}, f.bodies())
	})
}

// HTTP/2 returns only when its Read of the body has ended.
func TestAResetInterruptsAStreamThatWaits(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.useHTTP2()
		f.startRaw("a", func(http.ResponseWriter, *http.Request) {
			time.Sleep(time.Second)
			panic(http.ErrAbortHandler)
		})
		transport := f.transport(firstIsFirst, "a")
		body, writer := io.Pipe()
		require.Zero(t, statusOf(t, transport, "POST", body))
		_, err := writer.Write(nil)
		require.ErrorIs(t, err, io.ErrClosedPipe)
		require.Equal(t, 1, transport.Pool.Status()[0].Failures)
	})
}

func TestABrokenBodyIsNotSentAgain(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("a", responds(200))
		f.start("b", responds(200))
		transport := f.transport(firstIsFirst, "a", "b")
		transport.Retry = RetryIdempotent
		require.Zero(t, statusOf(t, transport, "PUT", iotest.ErrReader(errRefused)))
		require.Equal(t, 1, f.dials)
	})
}

// Retries must not multiply the load of a service that sheds it.
func TestRetriesHaveABudget(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("a", responds(429))
		f.start("b", responds(429))
		transport := f.transport(Config{}, "a", "b")
		transport.Retry = RetryIdempotent
		for range 500 {
			require.Equal(t, 429, statusOf(t, transport, "GET", nil))
		}
		require.InDelta(t, 500+100+500/5, len(f.bodies()), 1)
	})
}
