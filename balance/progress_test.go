package balance

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The frames of HTTP/2 that a script needs (RFC 9113, §6).
const (
	prefaceBytes  = 24
	headersFrame  = 1
	settingsFrame = "\x00\x00\x00\x04\x00\x00\x00\x00\x00"
)

// A reply returns the frames that follow a request on a stream.
type reply func(stream string) string

func refuseStream(stream string) string { return "\x00\x00\x04\x03\x00" + stream + "\x00\x00\x00\x07" }

func failStream(stream string) string { return "\x00\x00\x04\x03\x00" + stream + "\x00\x00\x00\x02" }

// respondOK sends the status 200, and ends the stream.
func respondOK(stream string) string { return "\x00\x00\x01\x01\x05" + stream + "\x88" }

// goAway says that no stream after the first was processed, or none at all if this is the first.
func goAway(stream string) string {
	last := "\x00\x00\x00\x01"
	if stream == last {
		last = "\x00\x00\x00\x00"
	}
	return "\x00\x00\x08\x07\x00\x00\x00\x00\x00" + last + "\x00\x00\x00\x00"
}

// script makes each backend but "working" an HTTP/2 server. Together they give the
// replies in order, and then repeat the last one. It returns the number of requests.
func (f *fleet) script(t *testing.T, replies ...reply) *atomic.Int32 {
	var requests atomic.Int32
	serve := func(conn net.Conn) {
		_, _ = io.CopyN(io.Discard, conn, prefaceBytes)
		frames := make(chan string, 100) // a pipe has no buffer
		defer close(frames)
		go func() {
			for frame := range frames {
				_, _ = io.WriteString(conn, frame)
			}
		}()
		frames <- settingsFrame
		head := make([]byte, 9)
		for {
			if _, err := io.ReadFull(conn, head); err != nil {
				return
			}
			_, _ = io.CopyN(io.Discard, conn, int64(head[1])<<8|int64(head[2]))
			if head[3] == headersFrame {
				turn := min(int(requests.Add(1)), len(replies))
				frames <- replies[turn-1](string(head[5:]))
			}
		}
	}
	f.useHTTP2()
	f.start("working", responds(201))
	f.base.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		if address == "working:80" {
			return f.dial(ctx, network, address)
		}
		near, far := net.Pipe()
		t.Cleanup(func() { _ = far.Close() })
		go serve(far)
		return near, nil
	}
	return &requests
}

// inOrder returns a transport that tries the backends in this order.
func (f *fleet) inOrder(config Config, names ...string) *Transport {
	var backends []Backend
	for i, name := range names {
		backends = append(backends, Backend{Address: name, Weight: uint8(len(names) - i)})
	}
	transport := f.transport(config, names[0])
	transport.Pool.Update(backends)
	return transport
}

func TestARequestThatNetHTTPWouldRepeatMovesAtOnce(t *testing.T) {
	for name, refusal := range map[string]reply{"REFUSED_STREAM": refuseStream, "GOAWAY": goAway} {
		for _, method := range []string{"GET", "POST"} {
			t.Run(name+" "+method, func(t *testing.T) {
				withFleet(t, func(t *testing.T, f *fleet) {
					requests := f.script(t, refusal)
					transport := f.inOrder(firstIsFirst, "a", "b", "working")
					var body io.Reader
					if method == "POST" {
						body = strings.NewReader("pay")
					}
					start := time.Now()
					require.Equal(t, 201, statusOf(t, transport, method, body))
					require.Zero(t, time.Since(start), "virtual time passes only in a pause")
					require.EqualValues(t, 2, requests.Load())
					require.Len(t, f.bodies(), 1)
					require.Zero(t, transport.Pool.Status()[0].Failures, "a burst must not eject healthy servers")
				})
			})
		}
	}
}

func TestTheSecondRequestOfAConnection(t *testing.T) {
	for name, c := range map[string]struct {
		second   reply
		status   int
		failures int
	}{
		"is refused, and moves":                   {refuseStream, 201, 0},
		"meets its retirement, which is no fault": {goAway, 200, 0},
		"fails, and may have been executed":       {failStream, 0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			withFleet(t, func(t *testing.T, f *fleet) {
				replies := []reply{respondOK, c.second, respondOK}
				f.script(t, replies...)
				transport := f.inOrder(firstIsFirst, "a", "working")
				require.Equal(t, 200, statusOf(t, transport, "GET", nil))
				require.Equal(t, c.status, statusOf(t, transport, "GET", nil))
				require.Equal(t, c.failures, transport.Pool.Status()[0].Failures)
			})
		})
	}
}

func TestARefusedRequestThatCannotMoveIsLeftToNetHTTP(t *testing.T) {
	for _, config := range []Config{{Policy: Maglev}, {RetryPercent: -1}} {
		t.Run(fmt.Sprint(config.Policy), func(t *testing.T) {
			withFleet(t, func(t *testing.T, f *fleet) {
				replies := []reply{refuseStream, refuseStream, respondOK}
				f.script(t, replies...)
				require.Equal(t, 200, statusOf(t, f.inOrder(config, "a", "b"), "GET", nil))
			})
		})
	}
}

// A context that is never canceled would stay in the memory of the caller's.
func TestTheContextOfBaseEndsWithTheResponse(t *testing.T) {
	for _, status := range []int{200, 204, 404, 503} {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.start("a", responds(status))
			req, err := http.NewRequestWithContext(t.Context(), "GET", "http://service.invalid/", http.NoBody)
			require.NoError(t, err)
			resp, err := f.transport(Config{}, "a").RoundTrip(req)
			require.NoError(t, err)
			_, err = io.ReadAll(resp.Body)
			require.NoError(t, err)
			require.NoError(t, resp.Body.Close())
			require.Error(t, resp.Request.Context().Err(), status)
		})
	}
}
