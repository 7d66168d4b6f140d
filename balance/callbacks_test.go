package balance

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/faulty"
	"github.com/tenet-go/tenet/internal/selftest/logtest"
)

func TestAFaultyProbeFailsOnlyItsBackend(t *testing.T) {
	for logged, inject := range map[string]func(*faulty.Fault, string){
		"Check.Probe panicked":            (*faulty.Fault).Panic,
		"Check.Probe ignores its context": (*faulty.Fault).Block,
	} {
		t.Run(logged, func(t *testing.T) {
			log := logtest.Default(t)
			synctest.Test(t, func(t *testing.T) {
				var fault faulty.Fault
				defer fault.Repair()
				inject(&fault, "a")
				var isDown atomic.Bool
				probe := func(_ context.Context, b Backend) error {
					fault.In(b.Address)
					if isDown.Load() && b.Address == "b" {
						return errors.New("down")
					}
					return nil
				}
				p := New([]Backend{{Address: "a"}, {Address: "b"}, {Address: "c"}}, RoundRobin)
				go func() { assert.NoError(t, p.Watch(t.Context(), Check{Probe: probe})) }()
				requireHealthy := func(want ...bool) {
					time.Sleep(20 * time.Second)
					for i, s := range p.Status() {
						require.Equal(t, want[i], !s.Down, s.Address)
					}
				}
				requireHealthy(false, true, true)
				isDown.Store(true)
				requireHealthy(false, false, true)
				require.Len(t, log.Lines(logged), 1)
				fault.Repair()
				requireHealthy(true, false, true)
			})
		})
	}
}

// closing is a body that notes its Close.
type closing struct {
	io.Reader
	isClosed bool
}

func (c *closing) Close() error {
	c.isClosed = true
	return nil
}

func TestFaultsInATransportLeaveNoRequestOpen(t *testing.T) {
	for _, name := range []string{"Key", "Proxy", "Base", "Failed", "Retry"} {
		synctest.Test(t, func(t *testing.T) {
			var fault faulty.Fault
			body := &closing{Reader: strings.NewReader("x")}
			p := New([]Backend{{Address: "a:1"}}, RoundRobin)
			transport := &Transport{
				Pool: p,
				Key: func(*http.Request) string {
					fault.In("Key")
					return ""
				},
				Proxy: func(*http.Request) (*url.URL, error) {
					fault.In("Proxy")
					return nil, errRefused
				},
				Base: tripper(func(*http.Request) (*http.Response, error) {
					fault.In("Base")
					return &http.Response{StatusCode: http.StatusOK, Body: body}, nil
				}),
				Failed: func(*http.Response) bool {
					fault.In("Failed")
					return name == "Retry"
				},
				Retry: func(*http.Request, *http.Response, error) bool {
					fault.In("Retry")
					return false
				},
			}
			send := func() { read(transport.RoundTrip(httptest.NewRequest(http.MethodGet, "http://service/", http.NoBody))) }

			fault.Panic(name)
			require.PanicsWithValue(t, faulty.Value, send, name)
			require.Zero(t, p.Status()[0].Open, name)
			require.Equal(t, name == "Failed" || name == "Retry", body.isClosed, name)

			fault.Block(name)
			go send()
			synctest.Wait()
			require.Equal(t, name != "Key" && name != "Retry", p.Status()[0].Open == 1, name)
			fault.Repair()
			synctest.Wait()
			require.Zero(t, p.Status()[0].Open, name)
		})
	}
}
