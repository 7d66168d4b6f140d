package finder

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/peerversion"
	"github.com/tenet-go/tenet/replicated/internal/frame"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

func TestAddressBook(t *testing.T) {
	type told struct {
		version   uint64
		addresses []string
	}
	for name, test := range map[string]struct {
		told []told
		want []string
	}{
		"a newer version replaces the members": {[]told{{1, []string{"a", "b"}}, {4, []string{"b", "c"}}}, []string{"proxy", "b", "c"}},
		"an older version only adds":           {[]told{{4, []string{"c"}}, {1, []string{"a"}}}, []string{"proxy", "c", "a"}},
		"a change only adds":                   {[]told{{1, []string{"a"}}, {0, []string{"c"}}}, []string{"proxy", "a", "c"}},
		"a node that lags behind a change":     {[]told{{0, []string{"c"}}, {1, []string{"a"}}}, []string{"proxy", "c", "a"}},
		"a member that came by a change":       {[]told{{0, []string{"c"}}, {4, []string{"c"}}, {9, []string{"d"}}}, []string{"proxy", "d"}},
	} {
		t.Run(name, func(t *testing.T) {
			book := addressBook{addresses: []string{"proxy"}}
			for _, h := range test.told {
				var members []replog.Member
				for _, a := range h.addresses {
					members = append(members, replog.Member{Address: a})
				}
				book.learn(h.version, members)
			}
			require.Equal(t, test.want, book.addresses)
		})
	}
}

func TestConnected(t *testing.T) {
	type nodes = map[string]message.Hello
	restored := message.Hello{Origin: "backup"}
	for name, test := range map[string]struct {
		nodes   nodes
		address string
		err     error
	}{
		"the first node that runs":   {nodes: nodes{"b": {}}, address: "b"},
		"then the leader":            {nodes: nodes{"a": {Leader: "c"}, "c": {Leader: "c"}}, address: "c"},
		"unless that is stalled":     {nodes: nodes{"a": {Leader: "c"}, "c": {}}, address: "a"},
		"a removed node's successor": {nodes: nodes{"a": {Removed: true, Members: []replog.Member{{ID: 3, Address: "c"}}}, "c": {}}, address: "c"},
		"all are restored":           {nodes: nodes{"a": restored, "b": restored}, err: ErrReplaced},
		"one is restored":            {nodes: nodes{"a": restored}, err: maybeReplacedError{}},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := New(nil, Config{
				Addresses: []string{"a", "b"},
				Origin:    new(""),
				Opened:    func(rsm.Limits) error { return nil },
				Dial: func(_ context.Context, address string) (net.Conn, uint16, error) {
					hello, runs := test.nodes[address]
					if !runs {
						return nil, 0, errors.New("refused")
					}
					near, far := net.Pipe()
					go frame.New(far).Post(context.Background(), hello)
					return near, peerversion.Latest, nil
				},
			})
			defer f.Close()
			_, err := f.Connected(t.Context())
			require.ErrorIs(t, err, test.err, name)
			if err == nil {
				synctest.Wait()
				require.Equal(t, test.address, f.Current().Address(), name)
			}
		})
	}
}

// The client's cluster is down, and a restored one has got one of its two addresses.
func TestOneAddressThatRefusesTwiceDoesNotEndTheClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := New(nil, Config{
			Addresses: []string{"reused", "down"},
			Dial: func(_ context.Context, address string) (net.Conn, uint16, error) {
				if address == "reused" {
					return nil, 0, errOtherOrigin
				}
				return nil, 0, errors.New("refused")
			},
		})
		defer f.Close()
		// As monitor would, this tries the other address during the search's first pause.
		time.AfterFunc(minPause/2, func() {
			f.mu.Lock()
			defer f.mu.Unlock()
			f.book.postpone("down")
		})

		_, err := f.Connected(t.Context())
		require.ErrorIs(t, err, maybeReplacedError{})
	})
}

func TestAProxyComesFirstUntilAMemberIsReached(t *testing.T) {
	members := []replog.Member{{Address: "a"}, {Address: "b"}}
	for name, test := range map[string]struct{ given, reached, want string }{
		"only the proxy has responded": {given: "proxy", reached: "proxy", want: "proxy"},
		"a member has responded":       {given: "proxy", reached: "b", want: "a"},
		"a member's address was given": {given: "a", reached: "a", want: "b"},
	} {
		book := newAddressBook([]string{test.given})
		book.learn(1, members)
		book.reached(test.reached)
		book.postpone(test.given)
		require.Equal(t, test.want, book.next(), name)
	}
}
