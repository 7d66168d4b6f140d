//go:build extended

package cluster

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	causalcore "github.com/tenet-go/tenet/kv/causal"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// reader is a client that has read the causal key "page".
type reader struct {
	session *kv.Session
	context string
}

// readAfterWrite has one client write at a node, and another read there.
func readAfterWrite(t *testing.T, s *Store) reader {
	t.Helper()
	r, ctx := reader{session: new(kv.Session)}, within(t, time.Second)
	require.NoError(t, s.Weak(kv.Causal).Write(ctx, kv.Write{Key: "page", Value: "new", Blind: true}))
	found, err := s.Weak(kv.Causal).Read(kv.WithSession(ctx, r.session), "page")
	require.NoError(t, err)
	r.context = found.Context
	return r
}

func (r reader) read(t *testing.T, s kv.Mixed, limit time.Duration) error {
	return failure(s.Weak(kv.Causal).Read(kv.WithSession(within(t, limit), r.session), "page"))
}

// requireRefused checks that all calls fail at once, and change nothing.
func (r reader) requireRefused(t *testing.T, s kv.Mixed) {
	t.Helper()
	keys, ctx := s.Weak(kv.Causal), within(t, 500*time.Millisecond)
	inSession := kv.WithSession(ctx, r.session)
	for _, err := range []error{
		failure(keys.Read(inSession, "page")),
		failure(keys.Keys(inSession, "")),
		keys.Write(inSession, kv.Write{Key: "page", Blind: true}),
	} {
		require.ErrorIs(t, err, kv.ErrToken)
		require.ErrorIs(t, err, replicated.ErrNotApplied)
	}
	err := keys.Write(ctx, kv.Write{Key: "page", Context: r.context})
	require.ErrorIs(t, err, causal.ErrContext)
	require.NotErrorIs(t, err, kv.ErrToken)
	require.Empty(t, siblings(ctx, t, s, kv.Causal, "page"))
}

func (r reader) requireWaiting(t *testing.T, s kv.Mixed) {
	t.Helper()
	err := r.read(t, s, 10*time.Second)
	require.ErrorIs(t, err, causalcore.ErrBehind)
	require.NotErrorIs(t, err, kv.ErrToken)
}

// A user only reads at a node. That node is lost with another user's write, and is replaced.
func TestASessionOutlivesALostNode(t *testing.T) {
	withFleet(t, slowPaced, func(t *testing.T, f *fleet) {
		f.net.Isolate(name(3))
		r := readAfterWrite(t, f.at(3))
		f.kill(3)
		f.net.Rejoin(name(3))
		r.requireWaiting(t, f.at(1))

		waited := make(chan error, 1)
		go func(s *Store) { waited <- r.read(t, s, 2*time.Minute) }(f.at(2))
		delete(f.disks, 3)
		f.launch(3)
		f.converge()
		require.ErrorIs(t, <-waited, kv.ErrToken, "a call that began before the removal")
		r.requireRefused(t, f.at(1))
		r.requireRefused(t, f.at(3))
		r.requireRefused(t, f.client(nil, 1))

		r.session.Reset()
		require.NoError(t, r.read(t, f.at(1), time.Second))
	})
}

func TestASessionWaitsForTheOnlyMemberThatHasAWrite(t *testing.T) {
	simulate(t, 1, alwaysWritable, func(t *testing.T, w *world) {
		w.growToFive()
		for _, other := range []machine.NodeID{1, 2, 3} {
			for _, holder := range []machine.NodeID{4, 5} {
				w.net.Cut(name(holder), name(other))
			}
		}
		both := readAfterWrite(t, w.at(5))
		require.NoError(t, both.read(t, w.at(4), 5*time.Second))
		w.crash(4)
		onlyFive := readAfterWrite(t, w.at(5))
		w.crash(5)
		w.net.Rejoin(name(4))
		w.net.Rejoin(name(5))
		time.Sleep(time.Minute) // virtual, until node 4 is presumed dead
		require.NoError(t, w.at(1).Change(within(t, 2*time.Minute), members(1, 2, 3, 4)...))

		both.requireWaiting(t, w.at(1))
		onlyFive.requireWaiting(t, w.at(1))
		w.start(4)
		require.NoError(t, both.read(t, w.at(1), time.Minute))
		require.ErrorIs(t, onlyFive.read(t, w.at(1), time.Minute), kv.ErrToken)
	})
}

func TestANodeThatIsBehindRefusesNoGoodToken(t *testing.T) {
	for story, leaves := range map[string]bool{"of a new member": false, "of a member that has left": true} {
		t.Run(story, func(t *testing.T) {
			withFleet(t, slowPaced, func(t *testing.T, f *fleet) {
				f.launch(4)
				f.converge()
				r := readAfterWrite(t, f.at(4))
				if leaves {
					f.stop(4)
					f.converge()
				}
				// The successor of node 3 starts with no members and no writes.
				f.kill(3)
				delete(f.disks, 3)
				f.launch(3)
				require.NoError(t, r.read(t, f.at(3), time.Minute))
			})
		})
	}
}

// The others have admitted node 4, which the partitioned node 3 has never heard of.
func TestAPartitionedNodeRefusesNoTokenOfANewMember(t *testing.T) {
	withFleet(t, slowPaced, func(t *testing.T, f *fleet) {
		f.namedConfig(4) // which creates its host
		f.net.Isolate(name(3))
		f.launch(4)
		until(t, "node 4 accepts writes", func() bool { return f.at(4).fence(t.Context()) == nil })
		r := readAfterWrite(t, f.at(4))
		r.requireWaiting(t, f.at(3))
		f.net.Rejoin(name(3))
		require.NoError(t, r.read(t, f.at(3), time.Minute))
	})
}

// handlerTransport calls a handler without a socket, as virtual time requires.
type handlerTransport struct{ http.Handler }

func (h handlerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second) // no session crosses a socket
	defer cancel()
	recorder := httptest.NewRecorder()
	h.ServeHTTP(recorder, r.WithContext(ctx))
	return recorder.Result(), nil
}

// requireRestart checks that one HTTP request of a stranded session fails, and the next succeeds.
func requireRestart(t *testing.T, s kv.Mixed, stranded *kv.Session) {
	t.Helper()
	page := Sessions(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := s.Weak(kv.Causal).Read(r.Context(), "page"); err != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	session := new(kv.Session)
	session.See(stranded.Seen())
	for _, want := range []int{http.StatusServiceUnavailable, http.StatusOK} {
		request := httptest.NewRequestWithContext(kv.WithSession(t.Context(), session), http.MethodGet, "/", nil)
		response, err := Transport{Base: handlerTransport{page}}.RoundTrip(request)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, want, response.StatusCode)
	}
	require.NotZero(t, session.Seen().Len(), "the new session has read")
}

func TestTheMiddlewareStartsANewSession(t *testing.T) {
	for story, loseWrite := range map[string]func(*fleet){
		"after a replacement": func(f *fleet) {
			f.kill(3)
			delete(f.disks, 3)
			f.net.Rejoin(name(3))
			f.launch(3)
		},
		"after a restore": func(f *fleet) {
			f.net.Rejoin(name(3))
			f.restore()
			f.launch(1, 2, 3)
		},
	} {
		t.Run(story, func(t *testing.T) {
			withFleet(t, slowPaced, func(t *testing.T, f *fleet) {
				f.net.Isolate(name(3))
				r := readAfterWrite(t, f.at(3))
				loseWrite(f)
				f.converge()
				requireRestart(t, f.at(1), r.session)
				requireRestart(t, f.client(nil, 1), r.session)
			})
		})
	}
}
